// Two refusals of ADMIN LEAVE and ADMIN REMOVE do not go away when the command is repeated. All refusals have the error
// code ERR, so clients recognise those two by these passages, which are therefore part of the protocol.
#pragma once

namespace node {

inline constexpr const char *kTooFewMembers = " members would be left", *kNoSuchMember = "no member is named ";

}  // namespace node
