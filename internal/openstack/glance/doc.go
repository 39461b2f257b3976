// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package glance reads images from OpenStack's image service, and decides who may use them.
//
// # Usage
//
//	c, err := glance.New(cfg)
//	img, err := c.Admit(ctx, id, glance.Caller{Token: token, Project: project}) // during the request
//	res, err := c.Open(ctx, id, nil)                                            // later, with the conductors' account
//
// # Concurrency
//
// A Client is safe for concurrent use.
//
// # Failure
//
// A Refusal says that an image cannot be used. Any other error is an *openstack.Error, and says nothing about the image.
package glance
