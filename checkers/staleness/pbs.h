// Predicts how stale reads are if every operation uses a random quorum, and a write never spreads beyond its W replicas
// (Bailis, Venkataraman et al., "Probabilistically bounded staleness for practical partial quorums", VLDB 2012, section
// 3.1).
#pragma once

#include <cmath>

namespace checkers {

// The probability that a read shows one of the last k versions: 1 - (C(N-W, R) / C(N, R))^k. The result is 1 if R+W >
// N.
inline double within_versions(int n, int r, int w, int k) {
  double missed = 1;  // the probability that none of the R replicas read is among the W replicas written
  for (int i = 0; i < r; ++i) missed *= static_cast<double>(n - w - i) / static_cast<double>(n - i);
  return r + w > n ? 1 : 1 - std::pow(missed, k);
}

}  // namespace checkers
