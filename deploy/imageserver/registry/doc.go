// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package registry finds and reads disk images in OCI registries.
//
// # Usage
//
//	client, err := registry.New(registry.Config{}, servers)
//	ref := registry.Ref{URL: "oci://registry.example/os/disk:9", Secret: "user:password"}
//	disk, err := client.Resolve(ctx, ref, registry.Wanted{Arch: "x86_64"}) // ErrContainer: it is a container
//	res, err := client.Open(ctx, ref, disk.Layer, nil)                     // the caller verifies the bytes
//
// Resolve verifies each manifest against its digest. It always asks the registry, so its success shows that the secret is valid now.
// A secret goes to the registry and to the token service that the registry names, and follows no redirect to another server.
//
// # Concurrency
//
// A Client is safe for concurrent use. Equal calls of Resolve that overlap share their requests.
//
// # Failure
//
// Temporary tells the errors that another attempt may not have. Errors hold no secret, no signed URL and no text from the registry's answer.
//
// # Design
//
// The request for a deployment resolves its image, and the layer's digest is committed with the flow. A tag can move during a deployment, a
// cached image must not outlive its pull secret, and the rules do no IO. The client is oras-go, which adds few modules.
package registry
