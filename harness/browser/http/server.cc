#include "harness/browser/http/server.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/http.h>
#include <event2/keyvalq_struct.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <random>
#include <system_error>
#include <utility>

namespace harness::http {

namespace {

constexpr int kMostHeaders = 16 << 10;
constexpr int kIdleSeconds = 60;
// A client that falls this many bytes behind is disconnected; its page then reconnects.
constexpr size_t kMostUnread = 8 << 20;

// A stored file may come from a stranger. Its scripts run in an origin of their own, and can load only what the page
// holds.
constexpr const char* kFilePolicy = "sandbox allow-scripts; default-src 'unsafe-inline' data:";

std::string drawn_token() {
  std::random_device random;
  std::string token;
  for (int i = 0; i < 4; ++i) token += fmt::format("{:08x}", random());
  return token;
}

std::string decoded(const char* text) {
  size_t size = 0;
  char* plain = evhttp_uridecode(text == nullptr ? "" : text, 0, &size);
  std::string out = plain == nullptr ? "" : std::string(plain, size);
  std::free(plain);
  return out;
}

void read_fields(const char* text, std::map<std::string, std::string>& fields) {
  evkeyvalq pairs;
  if (text == nullptr || evhttp_parse_query_str(text, &pairs) != 0) return;
  for (const evkeyval* pair = pairs.tqh_first; pair != nullptr; pair = pair->next.tqe_next)
    fields[pair->key] = pair->value;
  evhttp_clear_headers(&pairs);
}

Request read(evhttp_request* from) {
  Request request;
  const evhttp_uri* uri = evhttp_request_get_evhttp_uri(from);
  request.path = decoded(evhttp_uri_get_path(uri));
  read_fields(evhttp_uri_get_query(uri), request.fields);
  evbuffer* body = evhttp_request_get_input_buffer(from);
  std::string form(evbuffer_get_length(body), '\0');
  evbuffer_remove(body, form.data(), form.size());
  read_fields(form.c_str(), request.fields);
  return request;
}

void set_headers(evhttp_request* request, const char* type) {
  evkeyvalq* headers = evhttp_request_get_output_headers(request);
  for (const auto& [name, value] :
       std::initializer_list<std::pair<const char*, const char*>>{{"Content-Type", type},
                                                                  {"Cache-Control", "no-store"},
                                                                  {"Content-Security-Policy", "frame-ancestors 'none'"},
                                                                  {"X-Content-Type-Options", "nosniff"}}) {
    evhttp_add_header(headers, name, value);
  }
}

bool is_head(evhttp_request* request) { return evhttp_request_get_command(request) == EVHTTP_REQ_HEAD; }

void send(evhttp_request* request, const Answer& answer) {
  set_headers(request, answer.type.c_str());
  if (answer.file >= 0)
    evhttp_add_header(evhttp_request_get_output_headers(request), "Content-Security-Policy", kFilePolicy);
  evbuffer* out = evhttp_request_get_output_buffer(request);
  if (is_head(request)) {  // libevent would send the body, but not its length
    const int64_t size = answer.file >= 0 ? answer.size : std::ssize(answer.body);
    evhttp_add_header(evhttp_request_get_output_headers(request), "Content-Length", std::to_string(size).c_str());
    if (answer.file >= 0) close(answer.file);
  } else if (answer.file >= 0 && (answer.size == 0 || evbuffer_add_file(out, answer.file, 0, answer.size) != 0)) {
    close(answer.file);
  } else if (answer.file < 0) {
    evbuffer_add(out, answer.body.data(), answer.body.size());
  }
  evhttp_send_reply(request, answer.status, nullptr, nullptr);
}

size_t unread(evhttp_request* request) {
  bufferevent* connection = evhttp_connection_get_bufferevent(evhttp_request_get_connection(request));
  return evbuffer_get_length(bufferevent_get_output(connection));
}

void send_event(evhttp_request* request, const std::string& kind, const std::string& json) {
  evbuffer* out = evbuffer_new();
  evbuffer_add_printf(out, "event: %s\ndata: ", kind.c_str());
  evbuffer_add(out, json.data(), json.size());
  evbuffer_add(out, "\n\n", 2);
  evhttp_send_reply_chunk(request, out);
  evbuffer_free(out);
}

// The handler that is registered for a path or, if there is none, for the nearest folder above the path.
template <typename Handlers>
auto find_handler(const Handlers& handlers, const std::string& path) {
  auto found = handlers.find(path);
  for (size_t end = path.rfind('/'); found == handlers.end() && end != std::string::npos && end > 0;
       end = path.rfind('/', end - 1)) {
    found = handlers.find(path.substr(0, end + 1));
  }
  return found;
}

}  // namespace

Answer html(std::string page) { return {.body = std::move(page), .type = "text/html; charset=utf-8"}; }

Answer json(std::string text) { return {.body = std::move(text), .type = "application/json"}; }

Answer refusal(int status, std::string sentence) { return {.status = status, .body = std::move(sentence) + "\n"}; }

Server::Server(event_base* base, Listener listener)
    : listener_(std::move(listener)), token_(drawn_token()), http_(evhttp_new(base)) {
  if (http_ == nullptr || evhttp_accept_socket(http_, listener_.release()) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot create an HTTP server");
  evhttp_set_allowed_methods(http_, EVHTTP_REQ_GET | EVHTTP_REQ_HEAD | EVHTTP_REQ_POST);
  evhttp_set_max_headers_size(http_, kMostHeaders);
  evhttp_set_max_body_size(http_, kMostBody);
  // Lets a client whose request is too large still receive the error.
  evhttp_set_flags(http_, EVHTTP_SERVER_LINGERING_CLOSE);
  evhttp_set_timeout(http_, kIdleSeconds);
  evhttp_set_gencb(
      http_, [](evhttp_request* request, void* self) { static_cast<Server*>(self)->take(request); }, this);
}

Server::~Server() { evhttp_free(http_); }

// Checks a request's host, method and token. Returns an answer with status 200 if all three are acceptable.
Answer Server::answer(const Request& request, bool post, const std::string& host, const std::string& token) const {
  if (!Listener::answers_to(host)) {
    return refusal(
        403,
        fmt::format(
            "this server accepts requests only for localhost or a numeric address, such as {}, not for the host \"{}\"",
            url(), host));
  }
  if (post && token != token_) {
    return refusal(403, "the request's token is missing or out of date: reload the page");
  }
  const bool action = posts_.count(request.path) > 0;
  if (action && !post) return refusal(405, fmt::format("{} accepts only POST requests", request.path));
  if (post && !action) return refusal(404, fmt::format("{} does not accept POST requests", request.path));
  return {};
}

void Server::take(evhttp_request* from) {
  const auto header = [from](const char* name) -> std::string {
    const char* value = evhttp_find_header(evhttp_request_get_input_headers(from), name);
    return value == nullptr ? "" : value;
  };
  bufferevent* connection = evhttp_connection_get_bufferevent(evhttp_request_get_connection(from));
  if (!listener_.admits(bufferevent_getfd(connection))) {
    return send(from, refusal(403,
                              "this server answers only the user who started it; to admit everybody on this machine, "
                              "name its address with --listen (for a run, --dashboard)"));
  }
  const Request request = read(from);
  const bool post = evhttp_request_get_command(from) == EVHTTP_REQ_POST;
  const Answer refused = answer(request, post, header("Host"), header("X-Token"));
  if (refused.status != 200) return send(from, refused);
  if (post) {
    return posts_.at(request.path)(request,
                                   [this, exchange = keep(from)](const Answer& answer) { finish(exchange, answer); });
  }
  if (request.path == stream_) return begin_stream(from);
  const auto handler = find_handler(gets_, request.path);
  if (handler == gets_.end()) return send(from, refusal(404, fmt::format("{} was not found", request.path)));
  send(from, handler->second(request));
}

// Stores a request so that it can be answered later. The client may disconnect before then.
std::shared_ptr<Server::Exchange> Server::keep(evhttp_request* request) {
  evhttp_connection* connection = evhttp_request_get_connection(request);
  auto exchange = std::make_shared<Exchange>(Exchange{request});
  exchanges_[connection] = exchange;
  evhttp_connection_set_closecb(
      connection, [](evhttp_connection* closed, void* self) { static_cast<Server*>(self)->gone(closed); }, this);
  return exchange;
}

void Server::gone(evhttp_connection* connection) {
  const auto found = exchanges_.find(connection);
  if (found == exchanges_.end()) return;
  evhttp_request* request = std::exchange(found->second->request, nullptr);
  std::erase(streams_, found->second);
  exchanges_.erase(found);
  // If the connection closed before the request was answered, libevent has detached the request and will not free it.
  // Free it here.
  if (evhttp_request_get_connection(request) == nullptr) evhttp_request_free(request);
}

void Server::finish(const std::shared_ptr<Exchange>& exchange, const Answer& answer) {
  if (exchange->request == nullptr) return;
  evhttp_request* request = std::exchange(exchange->request, nullptr);
  exchanges_.erase(evhttp_request_get_connection(request));
  send(request, answer);
}

void Server::begin_stream(evhttp_request* request) {
  set_headers(request, "text/event-stream");
  if (is_head(request)) return evhttp_send_reply(request, 200, nullptr, nullptr);
  evhttp_send_reply_start(request, 200, nullptr);
  streams_.push_back(keep(request));
  for (const auto& [kind, json] : last_) send_event(request, kind, json);
}

void Server::publish(const std::string& kind, const std::string& json) {
  last_[kind] = json;
  for (const auto& stream : std::vector(streams_)) {  // a copy, because closing a stream changes the list
    if (unread(stream->request) > kMostUnread) {
      evhttp_connection_free(evhttp_request_get_connection(stream->request));
    } else {
      send_event(stream->request, kind, json);
    }
  }
}

void Server::say_goodbye() {
  publish("end", "null");
  for (const auto& stream : streams_) {
    bufferevent* connection = evhttp_connection_get_bufferevent(evhttp_request_get_connection(stream->request));
    bufferevent_write(connection, "0\r\n\r\n", 5);  // the last chunk of the answer
  }
}

bool Server::sent() const {
  return std::all_of(streams_.begin(), streams_.end(), [](const auto& stream) { return unread(stream->request) == 0; });
}

}  // namespace harness::http
