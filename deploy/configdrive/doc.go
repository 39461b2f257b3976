// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package configdrive converts a client's config drive into the form that the agent writes after an image.
//
// # Usage
//
//	text, err := configdrive.Pack(given, configdrive.Node{UUID: uuid, Name: name}) // base64 of gzip of an ISO, or a URL; "" = none
//
// A client gives an object with meta_data, user_data, network_data and vendor_data, which becomes an ISO 9660 image with Rock Ridge and
// Joliet and the label config-2, in the layout that cloud-init and Ignition look for. Or it gives the packed image itself, which is
// checked and stays as it is, or an http(s) URL. User data that was packed in place of an image becomes a drive.
//
// [FromFile] reads the file that a user names on the command line. It is stricter than Pack: it refuses evident mistakes, such as an
// archive or a broken cloud-config, and warns of what cloud-init would ignore.
//
// # Concurrency
//
// Pack is safe for concurrent use. It takes some milliseconds, and for an object its size in a folder of its own below $TMPDIR, which it
// removes.
//
// # Failure
//
// Errors name the key that is wrong and never repeat its value: user data holds passwords. A process that is killed while it packs
// leaves the folder behind, readable to its user alone.
package configdrive
