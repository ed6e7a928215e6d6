// The root folders of the programs that run from images. They are mounted once for a run, so a node's writable layer
// outlives its restarts, and the commands that run in its image share that layer.
//
// One file system in memory has a place for each node and job, and one for all clients:
//
//   NAME/root       an overlay of the image and NAME/layer
//   NAME/hostname   the node's host name
//   NAME/network    on real hosts: a link to the node's network namespace
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/hosts/guard/entries.h"
#include "harness/hosts/hosts.h"

namespace harness {

inline constexpr char kPlacesFolder[] = "images", kPlaceOfClients[] = "clients";
inline constexpr char kRootInPlace[] = "root", kHostNameInPlace[] = "hostname", kNetworkInPlace[] = "network";

// What hosts must know about the images of a store. By default there are none.
struct ImageSetup {
  struct Node {
    std::filesystem::path image = {};                          // Image::root; empty if it runs on the machine
    std::vector<std::string> names = {};                       // its host name, and then its other names
    std::vector<std::string> data = {};                        // where it sees the folders of its disk
    uint16_t port = 0;                                         // on which it listens; 0: the hosts choose
    std::map<std::string, std::filesystem::path> mounts = {};  // files of the machine, by their path in the image
  };
  std::map<std::string, Node> nodes = {};                      // those that have settings of their own
  Node other_nodes = {};                                       // without names
  std::map<std::string, std::filesystem::path> hostless = {};  // the images of clients and jobs, by their places
  std::string advice = {};  // a line for the error if nodes do not start, with its line break before it

  std::vector<std::filesystem::path> roots() const;  // of all images, each once
  bool runs(const std::string& name) const { return !node(name).image.empty(); }
  Node node(const std::string& name) const;
  std::vector<std::string> names_of(const std::string& name) const { return node(name).names; }
};

// The place `name`, as the programs of a run on `host` see it.
std::filesystem::path place_of(const Host& host, const std::string& name);

// Mounts the places on the folder `places`. The caller must have a mount namespace of its own. Since only two overlays
// can be stacked, a view (harness/hosts/guard/view.h) shows the images unprotected; `in_view` ends that afterwards.
Status mount_places(const ImageSetup& images, const std::vector<std::string>& nodes,
                    const std::filesystem::path& places, bool in_view);

// Returns the files that a node has written to its layer, which no disk fault reaches.
WrittenFiles files_in_layer(const ImageSetup& images, const std::filesystem::path& places, const std::string& node);

}  // namespace harness
