// This path stays for programs that include it.
#pragma once

#include "harness/store/conventions/function_names.hpp"
