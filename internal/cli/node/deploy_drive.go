// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"io"
	"os"
	"strings"

	"ferrite/deploy/configdrive"
	"ferrite/internal/cli/ui"
)

// maxDriveFile allows for the largest config drive in base64.
const maxDriveFile = 2 * configdrive.Largest

// readDrive reads the file of --config-drive; "" = none.
func readDrive(errOut io.Writer, file string) (any, error) {
	if file == "" {
		return nil, nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("--config-drive: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxDriveFile+1))
	if err != nil {
		return nil, fmt.Errorf("--config-drive: %w", err)
	} else if len(data) > maxDriveFile {
		return nil, fmt.Errorf("--config-drive %s: a config drive may have %d MiB; is this the disk image?", file, configdrive.Largest>>20)
	}
	drive, warnings, err := configdrive.FromFile(data)
	if err != nil {
		return nil, fmt.Errorf("--config-drive %s: %s", file, strings.TrimPrefix(err.Error(), "config drive: "))
	}
	for _, warning := range warnings {
		ui.Warn(errOut, "--config-drive "+file+": "+warning)
	}
	return drive, nil
}
