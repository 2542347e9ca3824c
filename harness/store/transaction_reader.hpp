// This path stays for programs that include it.
#pragma once

#include "harness/store/formats/transaction_reader.hpp"
