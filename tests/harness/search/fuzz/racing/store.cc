// Counters behind the protocol of Redis, with a thread for each client: store DATA IP PORT MODE.
//
// The mode "correct" holds its lock during a whole increment. "gap" releases it for a moment, without any system call.
// "floods" is correct, and fills a pipe before each answer.
#include <arpa/inet.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <map>
#include <mutex>
#include <string>
#include <thread>

namespace {

std::mutex mutex;
std::map<std::string, long> sums;
std::string mode;

void flood() {
  int ends[2];
  if (pipe(ends) != 0) std::abort();
  const std::string bytes(100'000, 'x');
  std::thread reader([&] {
    char piece[1 << 16];
    while (read(ends[0], piece, sizeof piece) > 0) {
    }
  });
  if (write(ends[1], bytes.data(), bytes.size()) != static_cast<ssize_t>(bytes.size())) std::abort();
  close(ends[1]);
  reader.join();
  close(ends[0]);
}

long increment(const std::string& key, long amount) {
  std::unique_lock lock(mutex);
  const long seen = sums[key];
  if (amount == 0) return seen;
  if (mode == "gap") {
    lock.unlock();
    lock.lock();
  }
  return sums[key] = seen + amount;
}

void serve(int client) {
  FILE* requests = fdopen(client, "r");
  for (int count = 0; std::fscanf(requests, " *%d", &count) == 1 && count <= 3;) {
    char words[3][64] = {};
    for (int i = 0; i < count; ++i) {
      if (std::fscanf(requests, " $%*d %63s", words[i]) != 1) count = 0;
    }
    if (mode == "floods") flood();
    if (count > 0) dprintf(client, ":%ld\r\n", increment(words[1], std::atol(words[2])));
  }
  std::fclose(requests);
}

}  // namespace

int main(int /*count*/, char** arguments) {
  mode = arguments[4];
  const sockaddr_in own{AF_INET, htons(static_cast<uint16_t>(std::atoi(arguments[3]))), {inet_addr(arguments[2])}, {}};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0 || listen(listener, 128) != 0) return 1;
  while (true) std::thread(serve, accept(listener, nullptr, nullptr)).detach();
}
