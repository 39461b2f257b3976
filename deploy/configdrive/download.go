// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package configdrive

import "strings"

// Downloaded returns the value for [Pack] that stands for the file at a config drive's URL; "" = the file has neither of the forms that an
// agent reads there: an image, or one that is gzipped and in base64.
func Downloaded(file []byte) string {
	if fileSystemOf(file) != nil {
		drive, _ := pack(file) // it writes to memory
		return drive
	}
	text := strings.TrimSpace(string(file))
	if _, err := packed(text, Node{}); err != nil || isURL(text) {
		return ""
	}
	return text
}
