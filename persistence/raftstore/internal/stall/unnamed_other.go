// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package stall

import (
	"errors"
	"os"
)

// createUnnamed needs Linux.
func createUnnamed(string) (*os.File, error) { return nil, errors.ErrUnsupported }
