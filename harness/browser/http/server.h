// A small HTTP server for the pages of this program (libevent's evhttp), on the caller's event loop. It protects them
// against other sites in the user's browser:
//
//   - every request must name localhost or a numeric address (Listener::answers_to)
//   - a request that changes something is a POST with a token that only the server's own pages know
//   - no other site may show a page in a frame, where it could trick the user into pressing buttons
//   - a page that comes from a file counts as another site
//
// A refusal gives its reason in a sentence.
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
  std::string path;                           // with its %-escapes decoded
  std::map<std::string, std::string> fields;  // from the URL's query, and from a posted form
  // The value of the field with this name, or "" if there is none.
  std::string field(const std::string& name) const {
    const auto found = fields.find(name);
    return found == fields.end() ? "" : found->second;
  }
};

struct Answer {
  int status = 200;
  std::string body = {};
  std::string type = "text/plain; charset=utf-8";
  int file = -1;  // an open file to send instead of a body; the server closes the file
  int64_t size = 0;
};
Answer html(std::string page);
Answer json(std::string text);
Answer refusal(int status, std::string sentence);

class Server {
 public:
  using Handler = std::function<Answer(const Request&)>;
  // Sends the answer to a request. Call it once, now or later, while the server exists. The client may have gone
  // meanwhile.
  using Reply = std::function<void(const Answer&)>;
  using Action = std::function<void(const Request&, const Reply&)>;

  Server(event_base* base, Listener listener);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  std::string url() const { return listener_.url(); }
  // The token that pages must send with every POST, in the header X-Token.
  const std::string& token() const { return token_; }

  // Registers the handler for GET requests to `path`. If `path` ends in '/' and is not just "/", the handler also
  // serves the paths below `path` that have no handler of their own.
  void get(const std::string& path, Handler handler) { gets_[path] = std::move(handler); }
  void post(const std::string& path, Action action) { posts_[path] = std::move(action); }

  // Serves server-sent events at `path`. A new listener first gets the latest event of each kind. The `json` passed to
  // publish() must be one line.
  void stream(const std::string& path) { stream_ = path; }
  void publish(const std::string& kind, const std::string& json);
  size_t listeners() const { return streams_.size(); }
  // Sends the event "end", and ends the streams in good order. Nothing may be published afterwards.
  void say_goodbye();
  bool sent() const;  // true if all published events have left this process

  static constexpr int64_t kMostBody = 64 << 10;  // the largest body of a POST, in bytes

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
  std::map<std::string, std::string> last_;                            // the latest event of each kind
  std::map<evhttp_connection*, std::shared_ptr<Exchange>> exchanges_;  // the requests that are not finished
  std::vector<std::shared_ptr<Exchange>> streams_;
  evhttp* http_ = nullptr;
};

}  // namespace harness::http
