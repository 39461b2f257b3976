// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"fmt"
)

// ErrUndecided says that the next start may open either of two state folders, so that neither may be deleted or written.
var ErrUndecided = errors.New("it is not known which state folder counts")

// SwitchState is UseState for a caller that has another state in use. After an error that state still counts, unless the error is
// ErrUndecided.
func (d Folder) SwitchState(path string) error {
	err := d.UseState(path)
	if err == nil {
		return nil
	}
	if now, unread := d.StateInUse(); unread != nil || now == path {
		return fmt.Errorf("%w: %w", ErrUndecided, err)
	}
	return err
}
