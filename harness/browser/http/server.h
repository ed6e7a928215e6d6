// A small HTTP server for pages of this program, on the loop of whoever has one (libevent's evhttp). It is for people
// who sit at this machine, and lets nobody else in:
//
//   - every request must name the address that the server listens on (Listener::answers_to)
//   - what changes something is a POST, and carries the token that the server's own pages were given: no other site can
//     send that, whatever a browser lets it do
//   - no page can be framed by another site, which would have people press buttons that they do not see
//
// Whoever is refused reads why in a sentence.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/browser/http/listener.h"

struct event_base;
struct evhttp;
struct evhttp_connection;
struct evhttp_request;

namespace harness::http {

struct Request {
  std::string path;                           // decoded
  std::map<std::string, std::string> fields;  // of the query, and of a form that was posted
  // Empty if there is none.
  std::string field(const std::string& name) const {
    const auto found = fields.find(name);
    return found == fields.end() ? "" : found->second;
  }
};

struct Answer {
  int status = 200;
  std::string body = {};
  std::string type = "text/plain; charset=utf-8";
  int file = -1;  // an open file instead of a body; the server closes it
  int64_t size = 0;
};
Answer html(std::string page);
Answer json(std::string text);
Answer refusal(int status, std::string sentence);

class Server {
 public:
  using Handler = std::function<Answer(const Request&)>;
  // Called once, now or later; it does no harm if the client has gone meanwhile. Not after the server's end.
  using Reply = std::function<void(const Answer&)>;
  using Action = std::function<void(const Request&, const Reply&)>;

  Server(event_base* base, Listener listener);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  std::string url() const { return listener_.url(); }
  // For the pages: what they must send with a POST, as the header X-Token.
  const std::string& token() const { return token_; }

  // A path that ends in '/' stands for all below it that have no handler of their own; but "/" is the first page alone.
  void get(const std::string& path, Handler handler) { gets_[path] = std::move(handler); }
  void post(const std::string& path, Action action) { posts_[path] = std::move(action); }

  // Server-sent events, at GET `path`: everybody who listens gets what is published, and who comes later first the last
  // of each kind. `json`: one line.
  void stream(const std::string& path) { stream_ = path; }
  void publish(const std::string& kind, const std::string& json);
  size_t listeners() const { return streams_.size(); }
  // The server is about to go: an event of the kind "end", so that nobody calls again. Nothing may be published after
  // it.
  void say_goodbye();
  bool sent() const;  // all that was published has left this process

  static constexpr int64_t kMostBody = 64 << 10;  // bytes of a POST

 private:
  struct Exchange {
    evhttp_request* request = nullptr;  // null: the client has gone
  };
  void take(evhttp_request* request);
  Answer answer(const Request& request, bool post, const std::string& host, const std::string& token) const;
  std::shared_ptr<Exchange> keep(evhttp_request* request);
  void gone(evhttp_connection* connection);
  void finish(const std::shared_ptr<Exchange>& exchange, const Answer& answer);
  void begin_stream(evhttp_request* request);

  Listener listener_;
  std::string token_;
  std::map<std::string, Handler> gets_;
  std::map<std::string, Action> posts_;
  std::string stream_;
  std::map<std::string, std::string> last_;                            // event by kind
  std::map<evhttp_connection*, std::shared_ptr<Exchange>> exchanges_;  // that are not over
  std::vector<std::shared_ptr<Exchange>> streams_;
  evhttp* http_ = nullptr;
};

}  // namespace harness::http
