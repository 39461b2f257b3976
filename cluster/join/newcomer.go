// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"ferrite/httpapi"
	"ferrite/persistence/datadir"
)

const (
	requestTimeout = 30 * time.Second
	maxGrant       = 16 << 20 // bytes
)

var errUnavailable = errors.New("HTTP 503")

// SettingsFile is where a conductor that joined by token keeps the settings that it received.
func SettingsFile(dataDir string) string { return filepath.Join(dataDir, "joined", settingsName) }

// Newcomer is a host that joins a cluster by token.
type Newcomer struct {
	Host              // an empty Address = the one that routes to URL
	GossipPort string // "" = the same as the member's
	URL        string // of a member's API
	Token      string
	DataDir    string
}

// Join redeems the token and writes SettingsFile with the files that it names. It returns the settings that the operator must
// set on this host. It checks the data folder first, so that a local mistake does not spend the token.
func (n Newcomer) Join(ctx context.Context) (omitted []string, err error) {
	u, err := url.Parse(n.URL)
	if err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil {
		return nil, errors.New("--join: wanted a URL like https://10.0.0.1:6385; keys never travel over plain HTTP")
	}
	t, err := parseToken(n.Token)
	if err != nil {
		return nil, err
	}
	if fresh, err := datadir.Fresh(n.DataDir); err != nil {
		return nil, err
	} else if !fresh {
		return nil, fmt.Errorf("the data folder %s already holds a log: join with an empty one", n.DataDir)
	}
	if n.Address == "" {
		if n.Address, err = sourceAddress(ctx, u); err != nil {
			return nil, fmt.Errorf("joining %s: %w", u, err)
		}
	}
	home, err := filepath.Abs(filepath.Dir(SettingsFile(n.DataDir)))
	if err != nil {
		return nil, err
	}
	_, statErr := os.Lstat(n.DataDir)
	err = createFolder(home, func(tmp string) error {
		g, err := n.redeem(ctx, u, t)
		for end := time.Now().Add(requestTimeout); errors.Is(err, errUnavailable) && time.Now().Before(end); {
			time.Sleep(500 * time.Millisecond) // the member is starting, or the log is electing a leader
			g, err = n.redeem(ctx, u, t)
		}
		if err != nil {
			return fmt.Errorf("joining %s: %w", u, err)
		}
		omitted = g.Omitted
		return writeHost(tmp, home, "Received from "+u.Host+". The file of --config, the environment and flags override these settings.", g.Settings, g.Files)
	})
	if err != nil && errors.Is(statErr, os.ErrNotExist) {
		_ = os.Remove(n.DataDir) // this attempt created it; Remove spares a folder that holds anything
	}
	return omitted, err
}

// sourceAddress asks the kernel which local address routes to u. Connecting a UDP socket sends nothing.
func sourceAddress(ctx context.Context, u *url.URL) (string, error) {
	c, err := new(net.Dialer).DialContext(ctx, "udp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443")))
	if err != nil {
		return "", err
	}
	host, _, err := net.SplitHostPort(c.LocalAddr().String())
	return host, errors.Join(err, c.Close())
}

func (n Newcomer) redeem(ctx context.Context, u *url.URL, t token) (g httpapi.JoinGrant, err error) {
	body, err := json.Marshal(httpapi.JoinRequest{Secret: t.secret, Name: n.Name, Address: n.Address, GossipPort: n.GossipPort})
	if err != nil {
		return g, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	base := strings.TrimSuffix(strings.TrimRight(u.String(), "/"), "/v1")
	q, err := http.NewRequestWithContext(ctx, http.MethodPost, base+"/v1/x/cluster/join", bytes.NewReader(body))
	if err != nil {
		return g, err
	}
	q.Header.Set("Content-Type", "application/json")
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{
		InsecureSkipVerify: true, // VerifyConnection checks chain and host against the token
		VerifyConnection:   func(c tls.ConnectionState) error { return t.verify(u.Hostname(), c.PeerCertificates) },
	}}
	r, err := transport.RoundTrip(q) // follows no redirect
	if err != nil {
		return g, err
	}
	defer r.Body.Close()
	if body, err = io.ReadAll(io.LimitReader(r.Body, maxGrant)); err != nil {
		return g, err
	}
	if r.StatusCode != http.StatusOK {
		return g, refusal(r.StatusCode, body)
	}
	if json.Unmarshal(body, &g) != nil || len(g.Settings) == 0 {
		return g, errors.New("the answer holds no settings: wanted a conductor's API")
	}
	return g, nil
}

// refusal extracts the message from Ironic's error format, which is JSON inside a JSON string.
func refusal(status int, body []byte) error {
	var outer struct {
		Message string `json:"error_message"`
	}
	var inner struct {
		Text string `json:"faultstring"`
	}
	if json.Unmarshal(body, &outer) != nil || json.Unmarshal([]byte(outer.Message), &inner) != nil || inner.Text == "" {
		return fmt.Errorf("HTTP %d: wanted the API of a conductor that accepts join tokens", status)
	}
	if status == http.StatusServiceUnavailable {
		return fmt.Errorf("%s (%w)", inner.Text, errUnavailable)
	}
	return fmt.Errorf("%s (HTTP %d)", inner.Text, status)
}
