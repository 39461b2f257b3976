// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package rfb speaks the smallest VNC that RFC 6143 allows: version 3.8 without authentication. Serve shows a picture in true colour
// and Raw rectangles; Proxy joins a viewer to another server. The caller authenticates the viewer and limits the life of the connection.
package rfb
