// What sources of credentials share: asking a service, reading a small file.
//
// Tests: objstore/aws/sources_test.cc.
#pragma once

#include <string>

#include "http/client.h"
#include "rt/files.h"
#include "rt/workers.h"

namespace weir::objstore {

/// Sends a request and turns every status but 200 into an error. `who` begins messages:
/// "instance metadata". Answers may hold secrets, so messages have the status and nothing of the
/// body. Errors: not_found (404), unavailable (no answer, 429, 5xx), configuration (other
/// statuses).
rt::Task<Result<http::ClientResponse>> ask_service(http::Client& client,
                                                   http::ClientRequest request, std::string who);

struct FileReader {
  rt::Loop& loop;
  rt::Workers& workers;
  rt::FileSystem& files;
};
/// Errors: not_found, configuration (cannot be read, too large).
rt::Task<Result<std::string>> read_small_file(FileReader reader, std::string path);
/// Like `read_small_file`, for a default path that nobody named. A file that cannot be opened there
/// is not_found, with the reason: services often run without a home directory that they may enter.
rt::Task<Result<std::string>> read_usual_file(FileReader reader, std::string path);

}  // namespace weir::objstore
