// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rfb shows a picture to a VNC viewer. It is the smallest server that RFC 6143 allows: version 3.8, no authentication, true
// colour and Raw rectangles. The caller authenticates the viewer and limits the life of the connection.
package rfb
