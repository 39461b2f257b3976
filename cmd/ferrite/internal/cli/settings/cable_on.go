// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build cuttable

package settings

import (
	"fmt"
	"log/slog"
	"os"

	"ferrite/cluster/conductor"
	cables "ferrite/internal/testkit/netfault"
)

// cable routes traffic through a simulated switch, which blocks the host pairs currently listed in the file CUTS_FILE. The switch lives as
// long as the process.
func cable(host string) (conductor.Cable, error) {
	file := os.Getenv("CUTS_FILE")
	if file == "" {
		return nil, nil
	}
	s, err := cables.Follow(host, file, slog.Default())
	if err != nil {
		return nil, fmt.Errorf("CUTS_FILE: %w", err)
	}
	return s, nil
}
