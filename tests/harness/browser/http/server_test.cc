#include "harness/browser/http/server.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>

#include "harness/base/event_loop.h"

namespace harness::http {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::StartsWith;

// An HTTP client that sends arbitrary bytes. It runs on the server's loop.
class Caller {
 public:
  Caller(EventLoop& loop, const std::string& address, const std::string& text) : loop_(loop) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(static_cast<uint16_t>(std::stoi(address.substr(address.rfind(':') + 1))));
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    fd_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    EXPECT_EQ(connect(fd_, reinterpret_cast<sockaddr*>(&to), sizeof to), 0);
    EXPECT_EQ(send(fd_, text.data(), text.size(), MSG_NOSIGNAL), static_cast<ssize_t>(text.size()));
  }
  ~Caller() { hang_up(); }
  Caller(const Caller&) = delete;
  Caller& operator=(const Caller&) = delete;

  void hang_up() {
    if (fd_ >= 0) close(fd_);
    fd_ = -1;
  }
  // Returns what arrives until the server hangs up, or until `text` has arrived.
  std::string heard(const std::string& text = "\1") {
    loop_.run_until(
        [&] {
          std::array<char, 4096> bytes{};
          const ssize_t n = recv(fd_, bytes.data(), bytes.size(), MSG_DONTWAIT);
          if (n > 0) heard_.append(bytes.data(), static_cast<size_t>(n));
          return n == 0 || heard_.find(text) != std::string::npos;
        },
        loop_.now() + 10s);
    return heard_;
  }

 private:
  EventLoop& loop_;
  int fd_ = -1;
  std::string heard_;
};

class HttpServer : public testing::Test {
 protected:
  HttpServer() {
    server_.get("/", [](const Request&) { return html("a page"); });
    server_.get("/files/", [](const Request& request) { return Answer{.body = request.path}; });
    server_.post("/act", [this](const Request& request, const Reply& reply) {
      acted_.push_back(request.field("what"));
      reply({.body = "done"});
    });
    server_.post("/later", [this](const Request&, const Reply& reply) { later_ = reply; });
    server_.stream("/events");
  }
  using Reply = Server::Reply;

  static Listener any_port() {
    auto listener = Listener::open("127.0.0.1:0");
    EXPECT_TRUE(listener) << listener.error();
    return std::move(*listener);
  }
  std::string request(const std::string& line, const std::string& headers, const std::string& body = "") const {
    return fmt::format("{} HTTP/1.1\r\nConnection: close\r\nContent-Length: {}\r\n{}\r\n{}", line, body.size(), headers,
                       body);
  }
  std::string own_host() const { return "Host: " + address_ + "\r\n"; }
  std::string own_page() const { return own_host() + "X-Token: " + server_.token() + "\r\n"; }
  std::string ask(const std::string& text) { return Caller(loop_, address_, text).heard(); }

  EventLoop loop_;
  Listener listener_ = any_port();
  std::string address_ = listener_.address();
  Server server_{loop_.base(), std::move(listener_)};
  std::vector<std::string> acted_;
  Reply later_;
};

TEST_F(HttpServer, AnswersUnderAnyPortButUnderNoOtherName) {
  EXPECT_THAT(ask(request("GET /", own_host())), StartsWith("HTTP/1.1 200"));
  const std::string port = address_.substr(address_.rfind(':'));
  for (const std::string host : {"localhost:9000", "localhost", "127.0.0.1", "192.0.2.7:9000", "[::1]:9000", "[::1]"})
    EXPECT_THAT(ask(request("GET /", "Host: " + host + "\r\n")), StartsWith("HTTP/1.1 200")) << host;
  for (const std::string& host : std::vector<std::string>{
           "Host: shop.example" + port, "Host: shop.example", "Host: localhost.shop.example" + port,
           "Host: 127.0.0.1.shop.example" + port, "Host: localhost:1.shop.example", "X-None: 1"}) {
    const std::string refused = ask(request("GET /", host + "\r\n"));
    EXPECT_THAT(refused, StartsWith("HTTP/1.1 403")) << host;
    EXPECT_THAT(refused, HasSubstr("such as http://" + address_ + "/,"));
  }
}

TEST_F(HttpServer, AnswersHeadWithTheLengthButWithoutTheBody) {
  server_.get("/file",
              [](const Request&) { return Answer{.file = open("/bin/sh", O_RDONLY | O_CLOEXEC), .size = 20}; });
  server_.publish("state", "1");
  for (const auto& [path, header] : {std::pair{"/", "Content-Length: 6\r\n"},
                                     {"/file", "Content-Length: 20\r\n"},
                                     {"/nothing", " 404 "},
                                     {"/events", "text/event-stream"}}) {
    const std::string answer = ask(request(std::string("HEAD ") + path, own_host()));
    EXPECT_THAT(answer, HasSubstr(header));
    EXPECT_EQ(answer.find("\r\n\r\n") + 4, answer.size()) << answer;
  }
  EXPECT_EQ(server_.listeners(), 0u);
}

TEST_F(HttpServer, NoOtherSiteCanChangeAnything) {
  EXPECT_THAT(ask(request("POST /act", own_host(), "what=kill")), StartsWith("HTTP/1.1 403"));
  EXPECT_THAT(ask(request("POST /act", own_host() + "X-Token: guessed\r\n", "what=kill")), StartsWith("HTTP/1.1 403"));
  EXPECT_THAT(ask(request("GET /act?what=kill", own_page())), StartsWith("HTTP/1.1 405"));
  EXPECT_THAT(acted_, testing::IsEmpty());
  EXPECT_THAT(ask(request("POST /act", own_page(), "what=cut+n1%2Cn2")), HasSubstr("done"));
  EXPECT_THAT(acted_, testing::ElementsAre("cut n1,n2"));
  EXPECT_THAT(ask(request("GET /", own_host())), HasSubstr("frame-ancestors 'none'"));
}

TEST_F(HttpServer, RefusesABodyThatIsTooLarge) {
  const std::string body = "what=" + std::string(Server::kMostBody, 'x');
  EXPECT_THAT(ask(request("POST /act", own_page(), body)), StartsWith("HTTP/1.1 413"));
  EXPECT_THAT(acted_, testing::IsEmpty());
}

TEST_F(HttpServer, AFolderAnswersForAllBelowItAndTheFirstPageForItselfAlone) {
  EXPECT_THAT(ask(request("GET /files/a/b%20c", own_host())), HasSubstr("\r\n\r\n/files/a/b c"));
  EXPECT_THAT(ask(request("GET /nothing", own_host())), StartsWith("HTTP/1.1 404"));
  EXPECT_THAT(ask(request("POST /files/a", own_page())), StartsWith("HTTP/1.1 404"));
}

TEST_F(HttpServer, WhoListensLaterHearsTheLastOfEachKindFirst) {
  server_.publish("state", "1");
  server_.publish("state", "2");
  Caller caller(loop_, address_, request("GET /events", own_host()));
  EXPECT_THAT(caller.heard("data: 2"), HasSubstr("event: state\ndata: 2\n\n"));
  EXPECT_EQ(server_.listeners(), 1u);
  server_.publish("state", "3");
  EXPECT_THAT(caller.heard("data: 3"), testing::Not(HasSubstr("data: 1")));
  EXPECT_TRUE(server_.sent());

  caller.hang_up();
  EXPECT_TRUE(loop_.run_until(
      [this] {
        server_.publish("state", "4");
        return server_.listeners() == 0;
      },
      loop_.now() + 10s));
}

TEST_F(HttpServer, WhoListensIsToldOfTheEndAndGetsAWholeAnswer) {
  server_.publish("state", "1");
  Caller caller(loop_, address_, request("GET /events", own_host()));
  caller.heard("data: 1");
  server_.say_goodbye();
  EXPECT_THAT(caller.heard("\r\n0\r\n\r\n"), HasSubstr("event: end\ndata: null\n\n"));
}

TEST_F(HttpServer, AnAnswerMayComeLateOrTooLate) {
  Caller patient(loop_, address_, request("POST /later", own_page()));
  ASSERT_TRUE(loop_.run_until([this] { return later_ != nullptr; }, loop_.now() + 10s));
  std::exchange(later_, nullptr)({.body = "at last"});
  EXPECT_THAT(patient.heard(), HasSubstr("at last"));

  Caller gone(loop_, address_, request("POST /later", own_page()));
  ASSERT_TRUE(loop_.run_until([this] { return later_ != nullptr; }, loop_.now() + 10s));
  gone.hang_up();
  later_({.body = "too late"});
  EXPECT_THAT(ask(request("GET /", own_host())), HasSubstr("a page"));
}

TEST(HttpListener, NamesTheAddressThatItCannotHave) {
  for (const char* wrong : {"8420", "127.0.0.1", "127.0.0.1:", "here:80", "::1:80", "127.0.0.1:99999"}) {
    const auto listener = Listener::open(wrong);
    ASSERT_FALSE(listener) << wrong;
    EXPECT_THAT(listener.error(), HasSubstr(std::string("\"") + wrong + "\" is not an address"));
  }
  const auto first = Listener::open("127.0.0.1:0");
  ASSERT_TRUE(first);
  const auto second = Listener::open(first->address());
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error(), "cannot listen on " + first->address() + ": Address already in use");
}

TEST(HttpListener, NamesThatBelongToOthersAreNotItsOwn) {
  const auto six = Listener::open("[::1]:0");
  if (!six) GTEST_SKIP() << six.error();
  EXPECT_TRUE(six->answers_to(six->address()));
  EXPECT_FALSE(six->answers_to("shop.example" + six->address().substr(six->address().rfind(':'))));
}

// A socket belongs to the user who created it.
TEST(HttpListener, AdmitsOtherUsersOnlyAtAnAddressThatWasNamed) {
  constexpr uid_t kNobody = 65534;
  for (const std::string address : {"", "127.0.0.1:0"}) {
    EventLoop loop;
    auto listener = Listener::open(address);
    const std::string at = listener->address(), request = "GET / HTTP/1.0\r\nHost: " + at + "\r\n\r\n";
    Server server(loop.base(), std::move(*listener));
    server.get("/", [](const Request&) { return html("a page"); });
    EXPECT_THAT(Caller(loop, at, request).heard(), HasSubstr("a page"));
    if (seteuid(kNobody) != 0) continue;  // only root can be somebody else
    Caller stranger(loop, at, request);
    ASSERT_EQ(seteuid(0), 0);
    EXPECT_THAT(stranger.heard(), HasSubstr(address.empty() ? "only the user who started it" : "a page"));
  }
}

}  // namespace
}  // namespace harness::http
