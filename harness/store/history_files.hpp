// This path stays for programs that include it.
#pragma once

#include "harness/store/input/history_files.hpp"
