#include "node/runtime/command_line.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdlib>
#include <memory>
#include <utility>

#include "node/runtime/config_file.h"
#include "node/settings/peers.h"
#include "node/settings/settings.h"

namespace node {

namespace {

constexpr const char* kDescription =
    "A node of a small Amazon Dynamo. It speaks the protocol of Redis: try redis-cli.\n"
    "Without arguments: one node on 127.0.0.1:7000, with its data in n1.dynamo.";
constexpr const char* kEnd =
    "Three nodes on one machine:\n"
    "  peers=a=127.0.0.1:7001,b=127.0.0.1:7002,c=127.0.0.1:7003\n"
    "  for name in a b c; do dynamo-node --name $name --peers $peers & done\n"
    "  redis-cli -p 7001 SET greeting hello; redis-cli -p 7003 GET greeting\n\n"
    "A setting may also stand in the environment: DYNAMO_NODE_REQUEST_TIMEOUT=2000.\n"
    "The command line goes before that, and that before --config.\n\n"
    "Exit codes: 0 stopped by SIGTERM or SIGINT, 75 storage failed or too little\n"
    "memory, 254 bad arguments, 255 could not start.\n"
    "Commands and errors: node/commands.md";
constexpr const char* kEmptyValue = "the value is empty; give one, or leave the setting out";

using Wrong = std::unexpected<std::string>;

constexpr size_t kHelpColumn = 26;

// Breaks lines at spaces, so that a help text fits beside its option.
std::string wrapped(std::string text) {
  constexpr size_t kWidth = 80 - kHelpColumn;
  size_t line = 0, space = std::string::npos;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\n') line = i + 1, space = std::string::npos;
    if (text[i] == ' ') space = i;
    if (i - line >= kWidth && space != std::string::npos) {
      text[space] = '\n';
      line = space + 1;
      space = std::string::npos;
    }
  }
  return text;
}

// Formats an option in --help like this: "--mode sloppy|strict   what it does [sloppy]".
class HelpFormat : public CLI::Formatter {
 public:
  HelpFormat() { column_width(kHelpColumn); }
  std::string make_option_opts(const CLI::Option* option) const override {
    return option->get_items_expected_max() > 0 ? " " + option->get_type_name() : "";
  }
  std::string make_option_desc(const CLI::Option* option) const override {
    const std::string value = option->get_default_str();
    return wrapped(option->get_description() + (value.empty() ? "" : " [" + value + "]"));
  }
};

// Declares the flag of a setting. Parsing stores its value in `options`.
CLI::Option* declare(CLI::App& app, const Setting& setting, Options& options) {
  using Kind = Form::Kind;
  using Texts = std::vector<std::string>;
  const std::string flag = "--" + setting.name;
  const auto take = [&setting, &options](const Texts& given) {
    if (const auto taken = setting.form.take(options, given); !taken) throw CLI::ValidationError(taken.error());
  };
  const auto take_number = [&setting, take](int number) {
    if (const auto good = in_range(setting, number); !good) throw CLI::ValidationError(good.error());
    take({std::to_string(number)});
  };
  const auto take_long = [take](uint64_t number) { take({std::to_string(number)}); };
  const auto take_text = [take](const std::string& text) { take({text}); };
  const Form& form = setting.form;
  switch (form.kind) {
    case Kind::kSwitch:
      return app.add_option_function<bool>(flag, [take](bool on) { take({on ? "true" : "false"}); })
          ->multi_option_policy(CLI::MultiOptionPolicy::TakeLast)
          ->expected(0);
    case Kind::kList:
      return app.add_option_function<Texts>(flag, take)->delimiter(',');
    case Kind::kNumber: {
      CLI::Option* option = app.add_option_function<int>(flag, take_number);
      if (form.most == INT32_MAX) return option;
      return option->check(CLI::Range(static_cast<int>(form.least), static_cast<int>(form.most)).description(""));
    }
    case Kind::kLongNumber:
      return app.add_option_function<uint64_t>(flag, take_long);
    case Kind::kWord:
      return app.add_option_function<std::string>(flag, take_text)
          ->transform(CLI::IsMember(form.words).description(""));
    case Kind::kText:
      break;
  }
  return app.add_option_function<std::string>(flag, take_text);
}

// Makes the option reject an empty value, unless the example configuration file gives the setting as "". An empty value
// usually comes from an unset variable in a template, and could, for example, start a node without its data directory.
void refuse_empty(CLI::Option& option, const Setting& setting) {
  if (setting.in_files && setting.example.empty() && default_of(setting).empty()) return;
  const auto why_not = [](const std::string& value) -> std::string {
    const bool empty = value.find_first_not_of(" \t") == std::string::npos;
    return empty ? kEmptyValue : "";
  };
  option.transform(CLI::Validator(why_not, ""));  // a transform runs before the other checks
}

// Declares the flags of all settings. `app` writes into `options` when it parses, so `app` must not outlive `options`.
void declare_all(CLI::App& app, Options& options) {
  app.footer(kEnd);
  app.formatter(std::make_shared<HelpFormat>());
  app.add_flag("--example-config")->description("Print every setting with its default, as a file for --config");
  for (const Setting& setting : all_settings()) {
    if (setting.help.empty()) continue;
    CLI::Option* option = declare(app, setting, options);
    refuse_empty(*option, setting);
    option->type_name(setting.argument)
        ->description(setting.help)
        ->default_str(setting.form.kind == Form::Kind::kSwitch ? "" : default_of(setting))
        ->group(setting.group)
        ->configurable(setting.in_files);
  }
}

bool given(const CLI::App& app, const char* flag) { return app.count(flag) > 0; }

std::expected<void, std::string> take_addresses(const CLI::App& app, CommandLine& line) {
  Options& options = line.options;
  const auto listen = Address::parse(options.process.listen);
  if (!listen) return Wrong(fmt::format("--listen: {}", listen.error()));
  line.listen = *listen;
  for (Peer& peer : options.peers) {
    const auto address = Address::parse(peer.address);
    if (!address) return Wrong(fmt::format("--peers: {}", address.error()));
    if (address->port() == 0) return Wrong(fmt::format("--peers: '{}' has port 0", to_text(peer)));
    peer.address = address->text();
    if (peer.name == options.name && !given(app, "--listen")) line.listen = *address;
  }
  if (!options.join.empty()) {
    for (const std::string& text : options.join) {
      const auto contact = Address::parse(text);
      if (!contact) return Wrong(fmt::format("--join: {}", contact.error()));
    }
    if (line.listen.port() == 0) return Wrong("--join needs a --listen with a port: other nodes must find this one");
    if (line.listen.is_wildcard()) return Wrong("--join needs a --listen with an ip: other nodes must find this one");
    options.address = line.listen.text();
  } else if (options.peers.empty()) {
    options.peers.push_back({options.name, line.listen.text(), 100});
  }
  options.await_members = std::chrono::milliseconds(500);
  options.process.listen = line.listen.text();
  return {};
}

std::expected<void, std::string> take_storage(CommandLine& line) {
  Process& process = line.options.process;
  if (process.storage == "lmdb") {
    line.storage = StorageKind::kLmdb;
    if (process.data.empty()) process.data = line.options.name + ".dynamo";
    return {};
  }
  if (!process.data.empty()) {
    return Wrong(
        fmt::format("--storage {} would not use --data {}: leave out one of them", process.storage, process.data));
  }
  if (process.storage == "memory") return {};
  line.storage = StorageKind::kRedis;
  auto address = parse_redis_url(process.storage);
  if (!address) return Wrong(fmt::format("--storage is memory, lmdb or the URL of a Redis: {}", address.error()));
  line.redis = std::move(*address);
  return {};
}

// Notes which of the cluster's settings were given. R and W are otherwise a majority of N.
void take_quorums(const CLI::App& app, Options& options) {
  if (given(app, "--replicas")) options.asked.replicas = options.replicas;
  if (given(app, "--read-quorum")) options.asked.read_quorum = options.read_quorum;
  if (given(app, "--write-quorum")) options.asked.write_quorum = options.write_quorum;
  if (given(app, "--ring")) options.asked.ring = options.ring;
  if (options.asked.read_quorum == 0) options.read_quorum = options.replicas / 2 + 1;
  if (options.asked.write_quorum == 0) options.write_quorum = options.replicas / 2 + 1;
}

// The setting's environment variable, such as "DYNAMO_NODE_REQUEST_TIMEOUT".
std::string variable_of(const Setting& setting) {
  std::string name = "DYNAMO_NODE_" + setting.name;
  std::transform(name.begin(), name.end(), name.begin(),
                 [](unsigned char c) { return c == '-' ? '_' : static_cast<char>(std::toupper(c)); });
  return name;
}

std::expected<void, std::string> take_environment(CLI::App& app, const Environment& environment) {
  for (const Setting& setting : all_settings()) {
    if (setting.help.empty()) continue;
    const std::string variable = variable_of(setting);
    const char* value = environment(variable.c_str());
    CLI::Option* option = app.get_option("--" + setting.name);
    if (value == nullptr || option->count() > 0) continue;
    try {
      option->add_result(std::string(value));
      option->run_callback();
    } catch (const CLI::ParseError& error) {
      return Wrong(fmt::format("{}: {}", variable, error.what()));
    }
  }
  return {};
}

std::string one_line(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  std::replace(text.begin(), text.end(), '\n', ' ');
  return text;
}

}  // namespace

std::expected<std::variant<CommandLine, HelpAsked>, std::string> parse_command_line(int argc, const char* const* argv,
                                                                                    const Environment& environment) {
  // Reject a flag with an empty value, such as "--data=": the parser would take the next flag as its value.
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (!word.starts_with("--") || word.find('=') != word.size() - 1) continue;
    return Wrong(fmt::format("{}: {}", word.substr(0, word.size() - 1), kEmptyValue));
  }
  CommandLine line;
  CLI::App app(kDescription, "dynamo-node");
  declare_all(app, line.options);
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    return HelpAsked{app.help()};
  } catch (const CLI::ParseError& error) {
    return Wrong(one_line(error.what()));
  }
  if (given(app, "--example-config")) return HelpAsked{example_file()};
  if (environment) {
    if (const auto taken = take_environment(app, environment); !taken) return Wrong(one_line(taken.error()));
  }
  if (const std::string& file = line.options.process.config; !file.empty()) {
    const auto taken = take_config_file(app, file);
    if (!taken) return Wrong(fmt::format("--config {}: {}", file, one_line(taken.error())));
  }
  const std::vector<const CLI::Option*> options = std::as_const(app).get_options();
  line.bare =
      std::all_of(options.begin(), options.end(), [](const CLI::Option* option) { return option->count() == 0; });
  if (const auto taken = take_addresses(app, line); !taken) return Wrong(taken.error());
  if (const auto taken = take_storage(line); !taken) return Wrong(taken.error());
  take_quorums(app, line.options);
  if (const auto valid = validate(line.options); !valid) return Wrong(valid.error());
  return line;
}

RedisOptions redis_options(const CommandLine& line) {
  const Options& options = line.options;
  return {.address = line.redis,
          .name = options.name,
          .allow_unsynced = options.process.allow_unsynced,
          .bug = options.bug};
}

void show_command_line(const std::function<void(const CLI::App&)>& look) {
  Options options;
  CLI::App app(kDescription, "dynamo-node");
  declare_all(app, options);
  look(app);
}

}  // namespace node
