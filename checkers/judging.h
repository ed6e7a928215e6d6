// The earlier name of check_options.h, kept so that existing programs compile.
#pragma once

#include "checkers/check_options.h"
