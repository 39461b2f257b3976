// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"

	"ferrite/bmc/redfish/http1"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/netutil/trust"
	"ferrite/node/inventory/health"
)

// causeOf says at which stage a request has failed.
func causeOf(err error) health.Contact {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](err)
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	_, plain := errors.AsType[tls.RecordHeaderError](err)
	_, unanswered := errors.AsType[*ConnectionError](err)
	switch {
	case resource.DemandOf(err) != "":
		return health.DemandsPassword
	case isInvalid && invalid.Reason == x509.Expired:
		return health.ExpiredCertificate
	case unverified, errors.Is(err, trust.ErrNone):
		return health.UntrustedCertificate
	case plain, handshakeRefused(err):
		return health.NoHandshake
	case errors.Is(err, http1.ErrMalformed):
		return health.BadAnswer
	case unanswered, errors.Is(err, context.DeadlineExceeded):
		return health.Silent
	default:
		return health.BadAnswer
	}
}

// advise adds the remedy to the common failures of a first contact.
func (c *Client) advise(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("no connection within %s", c.e.cfg.ConnectTimeout)
	} else if advice := c.tlsAdvice(err); advice != "" {
		return fmt.Errorf("%w; %s", err, advice)
	} else if op, ok := errors.AsType[*net.OpError](err); !ok || op.Op != "dial" {
		return err
	}
	if !c.e.cfg.UseProxy && c.e.proxyFor(c.url("/")) != nil {
		return fmt.Errorf("%w; the proxy that the environment names is used only with the setting redfish.use_proxy", err)
	}
	return err
}

func (c *Client) tlsAdvice(err error) string {
	_, name := errors.AsType[x509.HostnameError](err)
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	_, plain := errors.AsType[tls.RecordHeaderError](err)
	switch {
	case name && c.place.CA == "" && strings.Contains(err.Error(), "Common Name"):
		return "set redfish_verify_ca to the file of the certificate or its authority, which makes the common name count, or to false"
	case name:
		return "put a name from the certificate into redfish_address, give the BMC a certificate for this one, " +
			"or set redfish_verify_ca to a file with this very certificate, or to false"
	case causeOf(err) == health.ExpiredCertificate:
		return "renew the BMC's certificate, or set redfish_verify_ca to false"
	case unverified && c.place.CA == "":
		return "add its authority to the trust store of the conductor's host and reload, " +
			"or set redfish_verify_ca to the file of the authority that signed it, or to false"
	case unverified:
		return "set redfish_verify_ca to the file of the authority that signed it, or to false"
	case plain:
		return "if the BMC speaks plain HTTP, begin its address with http://"
	case strings.Contains(err.Error(), "protocol version"): // crypto/tls has no type for it
		return "the BMC's TLS is older than redfish_tls_minimum_version allows: update its firmware, or lower that value (1.1 at least)"
	case handshakeRefused(err) && c.place.Ciphers != "":
		return "the BMC may accept none of the cipher suites in redfish_tls_ciphers: remove that value, or set it to ALL"
	case handshakeRefused(err):
		return "unless the BMC is restarting, it accepts none of our cipher suites. Ferrite has none with DHE, and none with AES-256-CBC and " +
			"SHA-256 or SHA-384: enable one with AES-GCM or AES-CBC-SHA on the BMC, or update its firmware"
	default:
		return ""
	}
}
