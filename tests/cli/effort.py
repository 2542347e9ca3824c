"""How many cases a test tries; see tests/effort.hpp."""
import os

PERCENT = int(os.getenv("FAULTLINE_EFFORT", "100"))
IS_LONG_RUN = PERCENT > 100


def scaled(usual: int) -> int:
    return max(1, usual * PERCENT // 100)
