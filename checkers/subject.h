// The earlier name of data_type.h, kept so that existing programs compile.
#pragma once

#include "checkers/data_type.h"
