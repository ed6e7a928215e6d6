#include "harness/hosts/ssh/host_list.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <sstream>

#include "checkers/formats/syntax/text_input.h"
#include "harness/base/system_calls.h"

namespace harness {
namespace {

bool is_destination(const std::string& word) {
  const auto allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("._-@:/[]").find(static_cast<char>(c)) != std::string_view::npos;
  };
  return !word.empty() && word.front() != '-' && std::all_of(word.begin(), word.end(), allowed);
}

// Checks a host and adds it to `hosts`. Returns an error message, or an empty string.
std::string add_host(std::vector<SshHost>& hosts, SshHost host) {
  if (!is_destination(host.destination)) {
    return fmt::format("\"{}\" is not a valid host: write NAME, USER@NAME or ssh://USER@NAME:PORT", host.destination);
  }
  in_addr parsed{};
  if (!host.address.empty() && inet_pton(AF_INET, host.address.c_str(), &parsed) != 1) {
    return fmt::format("\"{}\" is not an IPv4 address", host.address);
  }
  const auto same = [&host](const SshHost& other) { return other.destination == host.destination; };
  if (std::any_of(hosts.begin(), hosts.end(), same)) return fmt::format("{} is listed twice", host.destination);
  hosts.push_back(std::move(host));
  return "";
}

}  // namespace

HostList parse_hosts(std::string_view text) {
  std::vector<SshHost> hosts;
  const auto utf8 = checkers::as_utf8(text);
  if (!utf8) return std::unexpected(utf8.error());
  std::istringstream lines(*utf8);
  int number = 0;
  for (std::string line; std::getline(lines, line);) {
    ++number;
    std::istringstream words(line.substr(0, line.find('#')));
    SshHost host;
    std::string more;
    if (!(words >> host.destination)) continue;
    words >> host.address >> more;
    const std::string error =
        more.empty() ? add_host(hosts, std::move(host))
                     : fmt::format("unexpected \"{}\": a line has a host and optionally its address", more);
    if (!error.empty()) return std::unexpected(fmt::format("line {}: {}", number, error));
  }
  if (hosts.empty()) return std::unexpected(std::string("the file lists no hosts: write one per line"));
  return hosts;
}

HostList read_hosts_file(const std::filesystem::path& file) {
  constexpr size_t kLargest = 1 << 20;
  std::ifstream in(file, std::ios::binary);
  std::string text(kLargest + 1, '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!in.is_open() || in.bad()) return errno_error("the file cannot be read");
  if (in) return std::unexpected(fmt::format("the file is larger than {} bytes", kLargest));
  text.resize(static_cast<size_t>(in.gcount()));
  return parse_hosts(text);
}

HostList parse_host_names(std::string_view list) {
  std::vector<SshHost> hosts;
  std::istringstream names{std::string(list)};
  for (std::string name; std::getline(names, name, ',');) {
    if (std::string error = add_host(hosts, {name}); !error.empty()) return std::unexpected(std::move(error));
  }
  if (hosts.empty()) return std::unexpected(std::string("it names no host"));
  return hosts;
}

}  // namespace harness
