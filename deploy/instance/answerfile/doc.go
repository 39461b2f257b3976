// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package answerfile fills in the placeholders of an installer's answer file, and puts the file on a drive.
//
// # Usage
//
// A placeholder is a plain word like __FERRITE_HOSTNAME__. It means nothing to kickstart, preseed, YAML, Jinja, XML or a shell, so no file
// needs escapes. [Names] lists those of a file, and [Fill] replaces some of them and keeps every other byte. Both read ASCII, any
// encoding that extends it, and UTF-16 in either byte order. [Drive] returns the image of a USB drive that holds the file.
//
// # Concurrency
//
// All functions are pure, so each conductor makes the same bytes.
//
// # How installers find the file
//
// The drive has FAT16, and the label OEMDRV for ks.cfg or CIDATA for user-data. The URL of the file with a slash added is a folder for the
// NoCloud source of cloud-init. That URL is a secret for one installation, and appears in no log, notification or answer of the API.
package answerfile
