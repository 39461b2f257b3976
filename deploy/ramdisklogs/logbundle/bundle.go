// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logbundle

import (
	"errors"
	"time"
)

// Limits of one bundle.
const (
	MaxPacked   = 2 << 20
	MaxUnpacked = 8 << 20
	MaxFiles    = 500
)

// About describes the logs of one boot of a ramdisk. It is stored with them and shown by the API.
type About struct {
	ID        string    `json:"id"`
	Time      time.Time `json:"time"`
	Flow      string    `json:"flow"` // inspect, clean, deploy, rescue or service
	Failed    bool      `json:"failed"`
	Conductor string    `json:"conductor"`
	Owner     string    `json:"owner,omitempty"`   // the project that owned the node then
	Problem   string    `json:"problem,omitempty"` // why files are missing
	Files     int       `json:"file_count"`
	Size      int64     `json:"size"` // bytes of the archive; not stored
}

// File is one text file of a bundle.
type File struct {
	Name string
	Text string
	Cut  bool // its beginning is missing
}

// Listing holds a node's bundles on all conductors, the newest first.
type Listing struct {
	Logs     []About    `json:"logs"`
	NotAsked []NotAsked `json:"not_asked"` // these conductors may have more
	Warnings []string   `json:"warnings"`  // why a conductor has not stored the latest logs
}

// NotAsked names a conductor whose bundles are unknown.
type NotAsked struct {
	Conductor string `json:"conductor"`
	Reason    string `json:"reason"`
}

// ErrRemoved says that a conductor does not have a bundle.
var ErrRemoved = errors.New("the logs were removed")
