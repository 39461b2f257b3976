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
//
// # Design
//
// Agents that fetch an image themselves load its server once each, hold qcow2 in memory, and find a wrong checksum only after the disk is
// overwritten. A shared store would be one more service that must not fail, and an HTTP cache neither converts images nor knows which are
// still needed. The cache is not the default, because it puts each deployment through a conductor's disk and network. A check of an image's
// sum holds for one request or job only, since a file can be replaced without a new date.
//
// An entry from a registry is named by its repository too, because any registry can list another's digest. go-qcow2reader reads qcow2, so
// no qemu-img runs on users' files. mikelolasagasti/xz bounds the dictionary, reads BCJ filters, and is faster than ulikunitz/xz.
//
// # Limits
//
// A qcow2 image with a backing file, a data file or encryption is refused. A compression's window may have 128 MiB. A download that stalls
// for 60 s resumes, and five attempts without progress fail it. The cache leaves twice disk_min_free_mb free. A cached image can be
// deployed while its source is down, unless it is from a registry or its file of checksums has not been read since the start.
package image
