// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package urlhosts decides whether a URL names one of a list of hosts.
//
// # Usage
//
//	hosts := urlhosts.List{"images.example", "*.cdn.example:443", "192.0.2.0/24"}
//	err := hosts.Validate()                            // once, for the setting
//	err = hosts.Check("https://images.example/a.raw")  // nil, or an ErrNotListed
//	client := &http.Client{CheckRedirect: hosts.CheckRedirect}
//
// Hosts are compared as they are written. No name is resolved, so an address or a network matches only URLs that spell out an address.
//
// # Concurrency
//
// A List does not change, and may be used from any goroutine.
//
// # Failure
//
// An empty list allows no URL, and one with the entry * allows all. Any other refuses a URL that cannot be parsed. Errors name the host, never a login or a query.
package urlhosts
