#include "node/runtime/config_file.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "node/runtime/command_line.h"
#include "node/settings/settings.h"

namespace node {
namespace {

class ConfigFile : public testing::Test {
 protected:
  ~ConfigFile() override { std::remove(path_.c_str()); }

  std::expected<std::variant<CommandLine, HelpAsked>, std::string> parse(const std::string& text,
                                                                         std::vector<const char*> arguments = {}) {
    std::ofstream(path_, std::ios::binary) << text;
    arguments.insert(arguments.begin(), {"dynamo-node", "--config", path_.c_str()});
    return parse_command_line(static_cast<int>(arguments.size()), arguments.data());
  }
  CommandLine parsed(const std::string& text, std::vector<const char*> arguments = {}) {
    auto result = parse(text, std::move(arguments));
    if (!result) throw std::runtime_error(result.error());
    return std::get<CommandLine>(*result);
  }
  // Parses `text` as a config file, and returns the error message without the file name at its start.
  std::string refusal(const std::string& text) {
    const auto result = parse(text);
    if (result) return "accepted";
    const std::string file = "--config " + path_ + ": ";
    return result.error().rfind(file, 0) == 0 ? result.error().substr(file.size()) : "no file: " + result.error();
  }

  // The path includes the process id, because several tests run at once.
  std::string path_ = testing::TempDir() + "config-file-test-" + std::to_string(getpid()) + ".toml";
};

TEST_F(ConfigFile, SettingsComeFromItAndTheCommandLineGoesBefore) {
  const CommandLine line = parsed(R"(# of a test
name = "n2"
peers = ["n1=10.0.0.1:7000", "n2=10.0.0.2:7000*1.5"]
listen = "10.0.0.2:7000"
ring = "equal"
write-quorum = 1
debug-commands = true
request-timeout = 3000
)",
                                  {"--request-timeout", "2000"});
  EXPECT_EQ(line.options.name, "n2");
  ASSERT_EQ(line.options.peers.size(), 2u);
  EXPECT_EQ(line.options.peers[1].weight, 150);
  EXPECT_EQ(line.listen.text(), "10.0.0.2:7000");
  EXPECT_EQ(line.options.ring.to_string(), "equal:256");
  EXPECT_EQ(line.options.write_quorum, 1);
  EXPECT_EQ(line.options.read_quorum, 2) << "a default that depends on others";
  EXPECT_TRUE(line.options.debug_commands);
  EXPECT_EQ(line.options.request_timeout, std::chrono::milliseconds(2000));
}

// A quoted value must be taken literally. Otherwise a node could start empty in the wrong directory.
TEST_F(ConfigFile, AQuotedPathIsTakenWhole) {
  for (const char* path : {"/srv/node #1", "/srv/a,b", "/srv/a b", "/srv/a;b", "/srv/a=b", "/srv/[a]", "/srv/\u00fc"}) {
    const std::string expected = std::string(path) == "/srv/\u00fc" ? "/srv/\xc3\xbc" : path;
    EXPECT_EQ(parsed("data = \"" + std::string(path) + "\"  # of n1\n").options.process.data, expected);
  }
}

TEST_F(ConfigFile, PeersAreAListOnOneLineOrOnSeveralOrATable) {
  for (const char* text :
       {"peers = 'n1=10.0.0.1:7000,n2=10.0.0.2:7000*2'\n", "peers = ['n1=10.0.0.1:7000', 'n2=10.0.0.2:7000*2']\n",
        "peers = [\n  'n1=10.0.0.1:7000',  # here\n  'n2=10.0.0.2:7000*2',\n]\n",
        "[peers]\nn1 = '10.0.0.1:7000'\nn2 = '10.0.0.2:7000*2'\n"}) {
    const CommandLine line = parsed(text);
    ASSERT_EQ(line.options.peers.size(), 2u) << text;
    EXPECT_EQ(line.options.peers[0].address, "10.0.0.1:7000") << text;
    EXPECT_EQ(line.options.peers[1].name, "n2") << text;
    EXPECT_EQ(line.options.peers[1].weight, 200) << text;
  }
}

TEST_F(ConfigFile, SectionsGroupSettings) {
  const CommandLine line = parsed("name = 'n7'\n[storage]\ndata = '/d'\n[times]\nrequest-timeout = 2_000\n");
  EXPECT_EQ(line.options.name, "n7");
  EXPECT_EQ(line.options.process.data, "/d");
  EXPECT_EQ(line.options.request_timeout, std::chrono::milliseconds(2000));
  EXPECT_EQ(refusal("name = 'n1'\n[cluster]\nname = 'n2'\n"), "line 3: name stands in line 1 already");
}

TEST_F(ConfigFile, ItMayComeFromWindows) {
  EXPECT_EQ(parsed("\xEF\xBB\xBFname = \"n7\"\r\ndata = \"/d\"\r\n").options.name, "n7");
  EXPECT_EQ(refusal("# of n7\rname = \"n7\"\r").rfind("line 1: ", 0), 0u) << "lines that end as on old Macs";
  EXPECT_EQ(refusal(std::string("\xFF\xFEn\0a\0", 6)), "it is no text in UTF-8; is it UTF-16? Save it as UTF-8");
}

TEST_F(ConfigFile, AKeyOfAHundredThousandPartsIsRefused) {
  std::string key = "a";
  for (int part = 1; part < 100'000; ++part) key += ".a";
  EXPECT_EQ(refusal("\n" + key + " = 1\n"),
            "line 2: keys have too many parts: a file may have 2000 dots outside strings and comments");
}

TEST_F(ConfigFile, WordsWithoutQuotesAreRefusedWithTheRemedy) {
  const std::string why = refusal("data = '/srv/node #1'\nmode = strict\n");
  EXPECT_TRUE(why.starts_with("line 2: ") && why.ends_with("words stand in \"quotes\")")) << why;
}

TEST_F(ConfigFile, WhatIsWrongInItIsNamedWithItsLine) {
  EXPECT_EQ(refusal("\nreplicsa = 3\n"), "line 2: there is no setting replicsa");
  EXPECT_EQ(refusal("config = 'x.toml'\n"), "line 1: there is no setting config");
  EXPECT_EQ(refusal("name = 'n1'\nmode = \"wild\"\n"), "line 2: --mode: wild not in {sloppy,strict,lin}");
  EXPECT_EQ(refusal("name = [['n1']]\n"), "line 1: name: expected words or numbers, found a list or a table");
  EXPECT_EQ(refusal("replicas = 'three'\n").rfind("line 1: ", 0), 0u) << refusal("replicas = 'three'\n");
  const std::string torn = refusal("name = 'n1'\ndata = \"/srv/x\n");
  EXPECT_EQ(torn.rfind("line 2: ", 0), 0u) << torn;
  EXPECT_EQ(parse("ring = \"equal:100\"\n").error(),
            "ring equal:100 is no power of two: partitions would not be equal");
  const char* nowhere[] = {"dynamo-node", "--config", "/nowhere/x.toml"};
  EXPECT_EQ(parse_command_line(3, nowhere).error(),
            "--config /nowhere/x.toml: cannot be read: No such file or directory");
  const char* directory[] = {"dynamo-node", "--config", "/"};
  EXPECT_EQ(parse_command_line(3, directory).error(), "--config /: cannot be read: Is a directory");
}

// An empty value typically comes from an unset variable in a template.
TEST_F(ConfigFile, AnEmptyValueIsRefusedWhereverItStands) {
  const auto is_refused = [](const auto& result, const std::string& flag) {
    return !result && result.error().find(flag + ": the value is empty") != std::string::npos;
  };
  for (const Setting& setting : all_settings()) {
    if (setting.help.empty() || setting.name == "mend" || setting.form.kind == Form::Kind::kSwitch) continue;
    const std::string flag = "--" + setting.name, joined = flag + "=";
    const char* apart[] = {"dynamo-node", flag.c_str(), ""};
    EXPECT_TRUE(is_refused(parse_command_line(3, apart), flag)) << flag;
    const char* together[] = {"dynamo-node", joined.c_str(), "--debug-commands"};
    EXPECT_TRUE(is_refused(parse_command_line(3, together), flag)) << joined;
    if (!setting.in_files) continue;
    for (const char* empty : {"\"\"", "' '", "[]"}) {
      EXPECT_TRUE(is_refused(parse(setting.name + " = " + empty + "\n"), flag)) << setting.name << " = " << empty;
    }
  }
  const Environment unset = [](const char* name) {
    return std::string_view(name) == "DYNAMO_NODE_DATA" ? "" : nullptr;
  };
  const char* bare[] = {"dynamo-node"};
  EXPECT_TRUE(is_refused(parse_command_line(1, bare, unset), "DYNAMO_NODE_DATA: --data"));
  EXPECT_EQ(parsed("data = \"\"\n", {"--data", "given"}).options.process.data, "given")
      << "the flag goes before the file";
}

TEST_F(ConfigFile, TheExampleIsWhatANodePrints) {
  std::ifstream example(EXAMPLE_CONFIG);
  std::ostringstream text;
  text << example.rdbuf();
  EXPECT_EQ(text.str(), example_file()) << "dynamo-node --example-config > node/dynamo-node.toml";
  const char* asked[] = {"dynamo-node", "--example-config"};
  EXPECT_EQ(std::get<HelpAsked>(*parse_command_line(2, asked)).text, example_file());
}

// The example file lists every option, commented out, with its default.
TEST_F(ConfigFile, TheExampleShowsEveryOptionWithItsDefault) {
  std::ifstream example(EXAMPLE_CONFIG);
  ASSERT_TRUE(example) << EXAMPLE_CONFIG;
  // These options have no default, or one that depends on other options. The file shows an example value for them.
  const std::set<std::string> examples = {"listen-fd",    "peers",   "replicas",   "read-quorum",
                                          "write-quorum", "storage", "data",       "bug",
                                          "join",         "replace", "change-log", "debug-password"};
  std::set<std::string> named;
  std::string uncommented;
  for (std::string line; std::getline(example, line);) {
    const size_t equals = line.find(" = ");
    if (line.size() < 2 || line[0] != '#' || line[1] == ' ' || equals == std::string::npos) continue;
    named.insert(line.substr(1, equals - 1));
    if (examples.count(line.substr(1, equals - 1)) == 0) uncommented += line.substr(1) + "\n";
  }
  const CommandLine from_file = parsed(uncommented);
  const auto defaults = settings(parsed("").options);
  EXPECT_EQ(settings(from_file.options), defaults);
  const auto help = parse("", {"--help"});
  std::set<std::string> offered;
  std::istringstream text(std::get<HelpAsked>(*help).text);
  for (std::string word; text >> word;) {
    if (word.rfind("--", 0) == 0 && word.find_first_not_of("-abcdefghijklmnopqrstuvwxyz") == std::string::npos) {
      offered.insert(word.substr(2));
    }
  }
  offered.erase("help");
  offered.erase("example-config");
  for (const std::string& name : offered) {
    const auto shown = [&](const auto& setting) { return setting.first == name; };
    EXPECT_TRUE(std::any_of(defaults.begin(), defaults.end(), shown)) << "CONFIG GET " << name;
  }
  offered.erase("config");
  EXPECT_EQ(named, offered);
}

}  // namespace
}  // namespace node
