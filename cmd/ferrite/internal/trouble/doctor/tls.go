// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"ferrite/cluster/certs"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/host/doctor"
	"ferrite/internal/text/textfile"
)

// renewal is how long before its expiry a certificate causes a warning; the alert uses the same period.
const renewal = 30 * 24 * time.Hour

// certificates checks the expiry of the certificates that the conductor presents, or of the files if a port is closed. A valid file does
// not prove that the conductor has loaded it.
func (e *examination) certificates() {
	if file := e.settings.String("tls_ca_key"); file != "" {
		if ca, err := certs.ReadAuthority(e.settings.String("tls_ca"), file); err == nil { // an error fails the settings
			e.add(judgeEnd("tls_ca", "certificates are renewed from an authority", ca.Expires(), time.Now()))
		}
	}
	for _, x := range []struct{ setting, listen string }{
		{"api_tls_cert", e.settings.String("api_listen")},
		{"boot_tls_cert", e.settings.String("boot_tls_listen")},
		{"tls_cert", cmp.Or(e.settings.String("raft_listen"), beside(e.settings.String("gossip_listen"), settings.PortRaft))},
	} {
		file := e.settings.String(x.setting)
		if file == "" {
			continue
		}
		held, err := certificateIn(file)
		if shown, at := e.shown(x.listen); shown != nil {
			e.add(judgeShown(x.setting, at, file, shown, held, err, time.Now()))
		} else {
			e.add(judgeHeld(x.setting, file, held, err, time.Now()))
		}
	}
}

// beside is another port of the same address, "" = there is none.
func beside(address, port string) string {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return ""
	}
	return net.JoinHostPort(host, port)
}

// shown returns the certificate presented at a local address, nil = none.
func (e *examination) shown(listen string) (cert *x509.Certificate, at string) {
	if _, port, err := net.SplitHostPort(listen); err != nil || port == "0" {
		return nil, ""
	}
	at = settings.LocalAddress(listen)
	t := &tls.Config{InsecureSkipVerify: true} // the certificate is only examined, and nothing is sent
	if x := e.cfg.Cluster; x != nil && x.TLS != nil {
		t.Certificates = x.TLS().Certificates // else the conductor logs an unknown peer
	}
	ctx, cancel := context.WithTimeout(e.ctx, doctorTimeout)
	defer cancel()
	c, err := (&tls.Dialer{Config: t}).DialContext(ctx, "tcp", at)
	if err != nil {
		return nil, at
	}
	defer func() { _ = c.Close() }()
	if over, ok := c.(*tls.Conn); ok {
		if chain := over.ConnectionState().PeerCertificates; len(chain) > 0 {
			return chain[0], at
		}
	}
	return nil, at
}

// certificateIn is the first certificate of a file.
func certificateIn(file string) (*x509.Certificate, error) {
	all, err := textfile.Certificates(file)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

const renewIt = "renew it: CLUSTER.md, \"Certificates\"; the conductor reloads it automatically"

// judgeShown evaluates a certificate that is in use at a port.
func judgeShown(setting, at, file string, shown, held *x509.Certificate, unread error, now time.Time) doctor.Finding {
	f := judgeEnd(setting, "the conductor at "+at+" shows one", shown.NotAfter, now)
	if unread == nil && !held.Equal(shown) {
		f.Found += "; " + file + " holds another one, valid until " + held.NotAfter.UTC().Format(time.DateOnly)
		f.Wanted, f.Do = "the certificate of the file in use", "the conductor's log says why it does not take the file; \"systemctl reload ferrite\" tries at once"
		if f.Status == doctor.OK {
			f.Status = doctor.Warn
		}
	}
	return f
}

// judgeHeld evaluates a certificate file that is not in use yet.
func judgeHeld(setting, file string, held *x509.Certificate, err error, now time.Time) doctor.Finding {
	switch {
	case errors.Is(err, os.ErrPermission):
		return areaFiles.Warn(setting, err.Error(), "a certificate in PEM", "run doctor as root or as the user of the conductor")
	case err != nil:
		return areaFiles.Fail(setting, err.Error(), "a certificate in PEM", "correct "+setting)
	}
	return judgeEnd(setting, file+" holds one", held.NotAfter, now)
}

func judgeEnd(setting, what string, end, now time.Time) doctor.Finding {
	found := fmt.Sprintf("%s valid until %s", what, end.UTC().Format(time.DateOnly))
	switch left := end.Sub(now); {
	case left < 0:
		return areaFiles.Fail(setting, fmt.Sprintf("%s that expired on %s UTC", what, end.UTC().Format(time.DateTime)), "one that has not expired", renewIt)
	case left < renewal:
		return areaFiles.Warn(setting, found, "a month or more", renewIt)
	}
	return areaFiles.OK(setting, "%s", found)
}
