// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"time"
)

// quiet sends fasthttp's own log lines (broken connections) to the debug level.
type quiet struct{ s *Server }

func (q quiet) Printf(format string, args ...any) {
	line, log := fmt.Sprintf(format, args...), q.s.cfg.Logger
	// An agent that distrusts the API reports that nowhere, and its node waits for half an hour.
	if minute := time.Now().Unix() / 60; refusesCertificate(args) && q.s.distrustWarned.Swap(minute) != minute {
		log.Warn("a client seems not to trust the API's certificate: if it is a deploy agent, add the CA to its ramdisk", "detail", line, "see", `docs/DEPLOY.md, "TLS"`)
		return
	}
	log.Debug("http", "msg", line)
}

// refusesCertificate looks for a client's TLS alert about the certificate; crypto/tls exports no type for those. In TLS 1.3 OpenSSL sends
// the alert unencrypted, which crypto/tls takes for a damaged record.
func refusesCertificate(args []any) bool {
	for _, arg := range args {
		err, _ := arg.(error)
		if e, ok := errors.AsType[*net.OpError](err); ok {
			text := e.Err.Error()
			return e.Op == "remote error" && strings.Contains(text, "certificate") || e.Op == "local error" && strings.Contains(text, "bad record MAC")
		}
	}
	return false
}
