// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"crypto/tls"
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/bmc/redfish/http1"
	"ferrite/node/inventory/health"
)

func TestAFailedConnectionHasACause(t *testing.T) {
	for want, err := range map[health.Contact]error{
		health.Silent:      syscall.ECONNREFUSED,
		health.BadAnswer:   http1.ErrMalformed,
		health.NoHandshake: tls.RecordHeaderError{},
		health.UnknownName: &net.DNSError{IsNotFound: true},
	} {
		described := Describe(&ConnectionError{Err: err})
		assert.Equal(t, want, bmc.ContactOf(&described), health.Failures[want].Name)
	}
}
