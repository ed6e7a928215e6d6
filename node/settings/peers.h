// The setting `peers`: "n1=10.0.0.1:7000,n2=10.0.0.2:7000*1.5".
#pragma once

#include <string>

#include "node/settings/setting.h"

namespace node {

// The form of the setting `peers`. The form does not check the addresses; the runtime checks them
// (runtime/command_line.h).
Form peers_form();
std::string to_text(const Peer& peer);

}  // namespace node
