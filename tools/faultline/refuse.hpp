#pragma once

#include "sim/experiment/refuse.hpp"
