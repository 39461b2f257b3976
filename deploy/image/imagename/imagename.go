// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package imagename

import (
	"errors"
	"regexp"
)

var valid = regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,62}$`)

// Check refuses a text that cannot be the name of an image.
func Check(text string) error {
	if !valid.MatchString(text) {
		return errors.New(`the image's name is invalid: wanted up to 63 letters, digits, ".", "-" and "_", like debian-13`)
	}
	return nil
}
