// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package image is a conductor's disk cache of verified images: each is downloaded once and sent to any number of machines.
//
// # Usage
//
//	cache, err := image.Open(image.Config{Dir: dir, MaxBytes: 20 << 30, Streams: 64})
//	src := image.Source{URL: "https://images.example/debian.qcow2", Checksum: "https://images.example/SHA512SUMS"}
//	err = cache.Check(src)                       // quick: reachable, a known format, and small enough
//	img, err := cache.Get(ctx, src, time.Minute) // ErrPending: the download continues; call again
//	cache.Serve(w, r, img)                       // raw bytes, with img.SHA256 as their checksum
//
// A qcow2 image is stored as gzip of its raw bytes, and so is one that comes compressed with gzip, xz, zstd or bzip2.
// Examine and Cache.Content find the size and the partition table of an image without a download.
// Build caches a file that is made from other files, such as an ISO template.
//
// # Concurrency
//
// A Cache is safe for concurrent use. Callers that want the same checksum share one download. Projects share
// no image whose URL has a login or a signature, and no URL or checksum leads to an image from Glance or a registry.
//
// # Failure
//
// A broken download resumes, also after a restart. An entry is verified again after a restart or a change to its file, and replaced
// if it is damaged. Errors name the URL without its password and query.
package image
