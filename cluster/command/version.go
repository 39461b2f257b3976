// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"errors"
	"strings"
)

// ErrOlderOwner is the cause of a refusal while a conductor that may take the node over could not continue the request.
var ErrOlderOwner = errors.New("nothing was done, try again after that conductor is upgraded or drained")

// suffixes are what release 0.4.0 appends to the name of a request, from the last to the first.
var suffixes = []string{
	" with If-Match", " with newer firmware options", " with a return", " with network steps", " with an installer",
	" with protected disks", " with a failed cleaning", " with a failure", " with images",
}

// plainName removes the prefix and the suffixes that release 0.4.0 adds to the name of a request. They only repeat what its fields say,
// and that release also takes a name without them.
func plainName(name string) string {
	name = strings.TrimPrefix(name, "Job/")
	for _, suffix := range suffixes {
		name = strings.TrimSuffix(name, suffix)
	}
	return name
}
