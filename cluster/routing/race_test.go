// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build race

package routing

// Number and length of the crowd's runs with gossip under the race detector: fewer and shorter, with the same checks. Go 1.26.8's race
// detector sometimes crashes with SIGSEGV (StackDepotBase::Put) when a synctest bubble runs very many timers, so the full runs go
// without it: in a plain go test, and in a separate step of make test-all.
const gossipLives, gossipSteps = 1, 60
