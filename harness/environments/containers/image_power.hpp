// ImagePower: the powers over nodes that are containers. To give them other images, it stops them
// and starts copies. On the event loop.
#pragma once

#include "harness/core/assertion_powers.hpp"
#include "harness/core/image_power.hpp"

namespace faultline::containers {

class ImagePower : public AssertionCopyingPower, public faultline::ImagePower {};

using faultline::image_power;

}  // namespace faultline::containers
