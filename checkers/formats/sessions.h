// The formats of dbcop, Cobra, PolySI and Plume: sessions of transactions on registers, without real time.
#pragma once

#include "checkers/formats/events/history_builder.h"

namespace checkers {

bool looks_like_dbcop(std::string_view head);
std::expected<PackedHistory, ReadError> read_dbcop(TextInput& in, const Reading& how);
bool looks_like_plume(std::string_view head);
std::expected<PackedHistory, ReadError> read_plume(TextInput& in, const Reading& how);

}  // namespace checkers
