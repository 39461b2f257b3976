// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !race

package routing

// Number and length of the crowd's runs with gossip; the race detector gets fewer (race_test.go).
const gossipLives, gossipSteps = 3, 300
