// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package logbundle turns the archive of logs that a ramdisk's agent sends into one that is small and safe to read.
//
// # Usage
//
//	files, err := logbundle.Unpack(base64Text)        // the end of each text file, within MaxUnpacked
//	archive := logbundle.Pack(about, files, redact)   // a gzipped tar within MaxPacked
//	about, err := logbundle.ReadAbout(r)              // reads only the start of an archive
//	about, files, err := logbundle.Open(archive)
//
// The agent sends base64 of a gzipped tar: "journal" or the folder var/log, and the output of commands like lsblk. A name in it is a
// label. It is never used as a path here, and Pack rewrites it so that tar cannot leave its folder.
//
// # Concurrency
//
// The functions share nothing.
//
// # Failure
//
// Unpack returns the files that it could read along with its error.
package logbundle
