// The earlier name of progress.h, kept so that existing programs compile.
#pragma once

#include "checkers/progress.h"
