#include "objstore/s3/express_session.h"

#include "objstore/s3/answers.h"
#include "objstore/s3/http_date.h"
#include "objstore/s3/limits.h"
#include "objstore/s3/object_fields.h"

namespace weir::objstore::s3 {

ExpressSession::ExpressSession(http::Client& client, aws::CredentialsProvider& credentials,
                               const S3Options& options)
    : loop_(client.loop()),
      credentials_(credentials),
      connection_(client, credentials, options, {.service = "s3express"}),
      created_(client.loop()) {}

bool ExpressSession::good() const {
  return session_ && loop_.wall_now() < session_->expires_at.value_or(WallMillis{});
}

bool ExpressSession::fresh() const {
  WallMillis soon(loop_.wall_now().value + kSessionRenewBefore / 1ms);
  return session_ && soon < session_->expires_at.value_or(WallMillis{});
}

void ExpressSession::refused(const aws::Credentials& used) {
  if (session_ == used) session_.reset();
}

rt::Task<Result<aws::Credentials>> ExpressSession::create() {
  AnswerHints hints;
  // No mode is named, so the session gets what the policy allows, if only to read.
  http::HeaderFields fields;
  add_encryption_fields(fields, connection_.options());
  Result<http::ClientResponse> answer =
      co_await connection_.send({.call = Call::create_session,
                                 .method = http::Method::get,
                                 .key = "",
                                 .query = "session",
                                 .headers = std::move(fields),
                                 .answer_bytes_max = kAnswerBytesMax,
                                 .timeout = kRequestTimeout},
                                hints);
  Result<aws::Credentials> session =
      answer ? parse_session(answer->text())
             : Result<aws::Credentials>(std::unexpected(answer.error()));
  // The request that wants a session was not sent, so its outcome is known.
  if (!session && !session.error().is(ErrorCode::configuration))
    session.error().code = ErrorCode::unavailable;
  // The session's expiry is given by the store's clock, and ours may be off by more than a session
  // lasts.
  const std::string* date = session ? answer->header("date") : nullptr;
  if (auto begun = date ? parse_http_date(*date) : std::nullopt; begun && session->expires_at)
    session->expires_at->value += loop_.wall_now().value - begun->value;
  co_return session;
}

rt::Task<Result<aws::Credentials>> ExpressSession::credentials(MonoTime deadline) {
  if (fresh() || (good() && creating_)) co_return *session_;
  if (creating_) {
    if (!co_await created_.wait_until(deadline))
      co_return fail(ErrorCode::unavailable, "no session with the bucket in time");
    if (good()) co_return *session_;
    co_return fail(last_error_.code, last_error_.message);
  }
  creating_ = true;
  Result<aws::Credentials> made = co_await create();
  creating_ = false;
  if (made) session_ = *made;
  if (!made) last_error_ = made.error();
  created_.notify_all();
  // The old session is used until it expires.
  if (!made && good()) co_return *session_;
  co_return made;
}

}  // namespace weir::objstore::s3
