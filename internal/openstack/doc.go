// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package openstack calls the services of an OpenStack cloud: it signs in, finds a service in the catalog, renews the token and retries.
//
// # Usage
//
//	neutron, err := openstack.New(openstack.Network, account)
//	ctx, cancel := neutron.Deadline(ctx)
//	defer cancel()
//	err = neutron.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "ports/" + url.PathEscape(id)}, &answer)
//
// The packages below it know the calls of one service each.
//
// # Concurrency
//
// A [Service] is safe for concurrent use. Its calls share one token, and wait for a place if too many are under way.
//
// # Failure
//
// An [Error] names the service, the call and the answer, and contains neither tokens nor passwords. A [Temporary] one is returned only
// when the context has ended, or for a call that must not be repeated blindly. A refused password is tried ever more rarely; see [Refusals].
//
// All sections with the same user, password and project share those tries. Only a 401 counts, and not for an application credential, which
// Keystone never locks.
//
// # Design
//
// A resumed flow has no caller, so access is checked during the request, and all later calls use Ferrite's account. gophercloud only signs
// in, because its provider client repeats a write after a 401 without a check of the permit, reads error bodies without a bound, and
// replaces a caller's token with its own.
package openstack
