// Moves this process into an image, as a container's first process would find it.
#pragma once

#include "harness/base/system_calls.h"
#include "harness/hosts/images/launcher.h"

namespace harness {

// Afterwards the process has the root, the environment, the working directory and the user of `launch`. It must then
// load no library and look up no user, since those would be the image's.
Status enter_image(const ImageLaunch& launch);

}  // namespace harness
