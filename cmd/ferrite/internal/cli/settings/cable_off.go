// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !cuttable

package settings

import "ferrite/cluster/conductor"

// cable leaves the network unchanged; see cable_on.go.
func cable(string) (conductor.Cable, error) { return nil, nil }
