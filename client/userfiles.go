// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

// UserFile compares one file of users or roles between the conductors (/v1/x/user-files, Ferrite only).
type UserFile struct {
	Setting string         `json:"setting"`
	Differs bool           `json:"differs"`
	Copies  []UserFileCopy `json:"copies"`  // that of the answering conductor is the first
	Unknown []string       `json:"unknown"` // conductors that are away, or have not reported such a file
}

// UserFileCopy is that file on one conductor.
type UserFileCopy struct {
	Conductor string `json:"conductor"`
	Path      string `json:"path"`    // "" = the setting is not set there
	Entries   int    `json:"entries"` // 0 = the file cannot be used
	Variant   int    `json:"variant"` // counts from 1; copies with the same content have the same number
}
