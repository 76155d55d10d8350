// CurlClient on a machine whose name servers are slow. This program has a getaddrinfo of its own,
// which libcurl calls in place of the C library's.
#include <dlfcn.h>
#include <gtest/gtest.h>
#include <netdb.h>

#include <bit>
#include <condition_variable>
#include <mutex>

#include "http/curl/curl_client.h"
#include "http/curl/script_server_for_test.h"
#include "rt/asio/network.h"
#include "rt/asio/workers.h"

namespace weir::http::curl {
namespace {

/// Stands for 127.0.0.1; no name server is asked for it.
constexpr std::string_view kSlowName = "slow.invalid";

class SlowLookups {
 public:
  /// Global, because getaddrinfo cannot be handed anything.
  static SlowLookups& of_the_process() {
    static SlowLookups lookups;
    return lookups;
  }
  void set_time(Duration time) {
    std::scoped_lock lock(mutex_);
    time_ = time;
  }
  void look_up() {
    std::unique_lock lock(mutex_);
    ++running_;
    changed_.wait_for(lock, time_, [this] { return time_ == 0s; });
    --running_;
    changed_.notify_all();
  }
  void end_all() {
    std::unique_lock lock(mutex_);
    time_ = 0s;
    changed_.notify_all();
    changed_.wait(lock, [this] { return running_ == 0; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  Duration time_{};
  int running_ = 0;
};

class SlowLookupTest : public testing::Test {
 protected:
  ~SlowLookupTest() override {
    lookups_.end_all();
    rt::asio::block_on(loop_, finish());
  }
  Result<ClientResponse> get() {
    std::string url = server_.url();
    url.replace(url.find("127.0.0.1"), 9, kSlowName);
    return rt::asio::block_on(loop_, client_.send({.url = url, .connect_timeout = 20ms}));
  }
  rt::Task<bool> finish() {
    co_await client_.stop();
    co_await server_.close();
    co_return true;
  }

  SlowLookups& lookups_ = SlowLookups::of_the_process();
  rt::asio::AsioLoop loop_;
  rt::asio::ThreadWorkers workers_{"resolver", 1};
  rt::asio::AsioNetwork network_{workers_};
  ScriptServer server_{loop_, network_, [](int, const std::string&) {
                         return ScriptServer::Reply{"HTTP/1.1 204 No Content\r\n\r\n"};
                       }};
  CurlClient client_{loop_, {.proxy = ""}};
};

TEST_F(SlowLookupTest, a_lookup_that_hangs_does_not_block_the_loop) {
  lookups_.set_time(10s);
  MonoTime begin = loop_.now();
  EXPECT_EQ(get().error().code, ErrorCode::unavailable);
  EXPECT_LT(loop_.now() - begin, 10s);
}

TEST_F(SlowLookupTest, lookups_that_take_longer_than_a_connection_may_are_waited_for_next_time) {
  lookups_.set_time(200ms);
  std::ignore = get();
  auto response = get();
  EXPECT_TRUE(response) << describe(response.error());
}

}  // namespace
}  // namespace weir::http::curl

extern "C" int getaddrinfo(const char* name, const char* service, const addrinfo* hints,
                           addrinfo** found) {
  if (name && name == weir::http::curl::kSlowName) {
    weir::http::curl::SlowLookups::of_the_process().look_up();
    name = "127.0.0.1";
  }
  auto* real = std::bit_cast<decltype(&getaddrinfo)>(dlsym(RTLD_NEXT, "getaddrinfo"));
  return real(name, service, hints, found);
}
