// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"ferrite/internal/testkit/memnet"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// certificate creates a certificate for an unused address, valid between two times; by = nil makes it self-signed.
func certificate(t *testing.T, from, to time.Time, ca bool, by *tls.Certificate) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "agent"}, NotBefore: from, NotAfter: to,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: ca, BasicConstraintsValid: true,
	}
	parent, signer := c, any(key)
	if by != nil {
		parent, signer = by.Leaf, by.PrivateKey
	} else if !ca {
		c.IPAddresses = []net.IP{net.IPv4(192, 0, 2, 1)} // the machine had another address when it was made
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, key.Public(), signer)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

func text(c tls.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Certificate[0]}))
}

// serve answers with a certificate, or without TLS if it is nil.
func serve(t *testing.T, c *tls.Certificate, h http.HandlerFunc) *httptest.Server {
	t.Helper()
	s := httptest.NewUnstartedServer(h)
	s.Config.ErrorLog = quiet()
	if c == nil {
		s.Start()
	} else {
		s.TLS = &tls.Config{Certificates: []tls.Certificate{*c}}
		s.StartTLS()
	}
	t.Cleanup(s.Close)
	return s
}

func at(t *testing.T, a *Agents, where Address) *Agent {
	t.Helper()
	if where.Token == "" {
		where.Token = token
	}
	ag, err := a.At(where)
	if err != nil {
		t.Fatal(err)
	}
	return ag
}

const synced = `{"id":"1","command_name":"sync","command_status":"SUCCEEDED","command_error":null,"command_result":null}`

func answerSynced(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(synced)) }

// TestPinnedCertificate: the certificate of the heartbeat is good whatever names and dates it has, one that it has issued is
// good by the usual rules, and any other gets neither token nor command.
func TestPinnedCertificate(t *testing.T) {
	now := time.Now()
	old := certificate(t, now.Add(-48*time.Hour), now.Add(-24*time.Hour), false, nil)
	other := certificate(t, now.Add(-time.Hour), now.Add(time.Hour), false, nil)
	ca := certificate(t, now.Add(-time.Hour), now.Add(time.Hour), true, nil)
	issued := certificate(t, now.Add(-time.Hour), now.Add(time.Hour), false, &ca)
	stale := certificate(t, now.Add(-48*time.Hour), now.Add(-24*time.Hour), false, &ca)
	for _, c := range []struct {
		name  string
		shows tls.Certificate
		pin   string
		good  bool
	}{
		{"its own, for another address and out of date", old, text(old), true},
		{"the second of two", old, text(other) + text(old), true},
		{"another one", other, text(old), false},
		{"issued by the one that is pinned", issued, text(ca), true},
		{"issued, and out of date", stale, text(ca), false},
		{"none pinned, and no authority knows it", other, "", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			var asked atomic.Int32
			s := serve(t, &c.shows, func(w http.ResponseWriter, r *http.Request) { asked.Add(1); answerSynced(w, r) })
			agents := New(Defaults())
			defer agents.Close()
			_, err := at(t, agents, Address{URL: s.URL, Certificate: c.pin}).Tell(t.Context(), "standby.sync", nil, nil)
			var e *Error
			if c.good && (err != nil || asked.Load() != 1) {
				t.Errorf("%v after %d requests, wanted an answer", err, asked.Load())
			}
			if !c.good && (!errors.As(err, &e) || e.Kind != Gone || e.Sent || asked.Load() != 0) {
				t.Errorf("%v after %d requests, wanted none sent", err, asked.Load())
			}
		})
	}
}

// TestOneConnectionForAnAgent: it is kept between requests, closed when idle, and no other agent at the same port gets it.
func TestOneConnectionForAnAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		crt := certificate(t, time.Now(), time.Now().Add(time.Hour), false, nil)
		s := httptest.NewUnstartedServer(http.HandlerFunc(answerSynced))
		s.TLS = &tls.Config{Certificates: []tls.Certificate{crt}}
		var mu sync.Mutex
		opened, closed := 0, make(chan struct{}, 10)
		s.Config.ConnState = func(_ net.Conn, st http.ConnState) {
			mu.Lock()
			defer mu.Unlock()
			switch st {
			case http.StateNew:
				opened++
			case http.StateClosed:
				closed <- struct{}{}
			default:
			}
		}
		ln := memnet.Listen()
		_ = s.Listener.Close()
		s.Listener = ln
		s.StartTLS()
		defer s.Close()
		cfg := Defaults()
		cfg.Dial = func(ctx context.Context, _, _ string) (net.Conn, error) { return ln.DialContext(ctx) }
		agents := New(cfg)
		defer agents.Close()
		for _, tok := range []string{"a", "b"} {
			for range 3 { // each time a new Agent, as callers make them
				if _, err := at(t, agents, Address{URL: s.URL + "/a/7", Certificate: text(crt), Token: tok}).Tell(t.Context(), "standby.sync", nil, nil); err != nil {
					t.Fatal(err)
				}
			}
		}
		idle := time.Now()
		for range 2 {
			select {
			case <-closed:
				if took := time.Since(idle); took != cfg.Idle {
					t.Errorf("an idle connection was closed after %s, wanted %s", took, cfg.Idle)
				}
			case <-time.After(time.Minute):
				t.Fatal("an idle connection stays open")
			}
		}
		mu.Lock()
		defer mu.Unlock()
		if opened != 2 {
			t.Errorf("%d connections for two agents, wanted 2", opened)
		}
	})
}

// TestPathOfTheCallbackIsKept, with a slash at its end or without.
func TestPathOfTheCallbackIsKept(t *testing.T) {
	for _, path := range []string{"", "/", "/a/7", "/a/7/"} {
		var asked string
		s := serve(t, nil, func(w http.ResponseWriter, r *http.Request) { asked = r.Host + r.URL.Path; answerSynced(w, r) })
		agents := New(Defaults())
		if _, err := at(t, agents, Address{URL: s.URL + path}).Wait(t.Context(), "1"); err != nil {
			t.Error(err)
		}
		agents.Close()
		if want := strings.TrimPrefix(s.URL, "http://") + strings.TrimSuffix(path, "/") + "/v1/commands/1"; asked != want {
			t.Errorf("asked %s, wanted %s", asked, want)
		}
	}
}

// TestTokenStaysHere: a redirect is no answer, and is not followed; no error has the token, though the agent repeats it.
func TestTokenStaysHere(t *testing.T) {
	var leaked atomic.Int32
	other := serve(t, nil, func(http.ResponseWriter, *http.Request) { leaked.Add(1) })
	s := serve(t, nil, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/commands/away":
			http.Redirect(w, r, other.URL+r.URL.String(), http.StatusTemporaryRedirect)
		case "/v1/commands/hangup":
			panic(http.ErrAbortHandler)
		default:
			w.WriteHeader(http.StatusBadRequest)
			_, _ = w.Write([]byte(`{"faultstring":"Invalid command parameters: ` + r.URL.RawQuery + `"}`))
		}
	})
	agents := New(Defaults())
	defer agents.Close()
	ag := at(t, agents, Address{URL: s.URL})
	for id, kind := range map[string]Kind{"away": Broken, "hangup": Gone, "x": Refused} {
		_, err := ag.Wait(t.Context(), id)
		var e *Error
		if !errors.As(err, &e) || e.Kind != kind || !e.Sent || strings.Contains(err.Error(), token) {
			t.Errorf("%s: %v, wanted kind %q without the token", id, err, kind)
		}
	}
	if leaked.Load() != 0 {
		t.Error("a redirect was followed")
	}
}

// TestNobodyThere: the error of an unsent request says that it was not sent.
func TestNobodyThere(t *testing.T) {
	s := serve(t, nil, answerSynced)
	s.Close()
	agents := New(Defaults())
	defer agents.Close()
	_, err := at(t, agents, Address{URL: s.URL}).Tell(t.Context(), "standby.power_off", nil, nil)
	var e *Error
	if !errors.As(err, &e) || e.Kind != Gone || e.Sent {
		t.Errorf("%v, wanted an agent that is gone and nothing sent", err)
	}
}

// TestWaitEndsWithItsContext, and other requests by the timeout.
// TestABusyAgentIsDeaf: the kernel accepts the connection, and the TLS handshake waits for an agent that does not get to it.
func TestABusyAgentIsDeaf(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	cfg := Defaults()
	cfg.Timeout = time.Second
	ag := at(t, New(cfg), Address{URL: "https://" + ln.Addr().String()})
	if _, err := ag.Commands(t.Context()); !Deaf(err) {
		t.Errorf("an open port: %v, wanted a deaf agent", err)
	}
	_ = ln.Close()
	if _, err := ag.Commands(t.Context()); !Is(err, Gone) || Deaf(err) {
		t.Errorf("a closed port: %v, wanted an agent that is gone", err)
	}
	cfg.Connect = time.Nanosecond
	if _, err := at(t, New(cfg), Address{URL: "https://" + ln.Addr().String()}).Commands(t.Context()); !Is(err, Gone) || Deaf(err) {
		t.Errorf("no connection in time: %v, wanted an agent that is gone", err)
	}
}

func TestARequestEndsWithItsTimeout(t *testing.T) {
	s := serve(t, nil, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	cfg := Defaults()
	cfg.Timeout = 20 * time.Millisecond
	agents := New(cfg)
	defer agents.Close()
	if _, err := at(t, agents, Address{URL: s.URL}).Wait(t.Context(), "1"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v, wanted the client's timeout", err)
	}
}

func TestWaitPollsUntilItsContextEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var polls atomic.Int32
	s := serve(t, nil, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("wait") {
			t.Error("this request would block the agent")
		}
		if polls.Add(1) == 3 {
			cancel()
		}
		_, _ = w.Write([]byte(`{"id":"1","command_name":"execute_clean_step","command_status":"RUNNING"}`))
	})
	agents := New(Defaults())
	defer agents.Close()
	if _, err := at(t, agents, Address{URL: s.URL}).Wait(ctx, "1"); !errors.Is(err, context.Canceled) || polls.Load() != 3 {
		t.Errorf("%v after %d polls, wanted the end of its context after 3", err, polls.Load())
	}
}

// TestRestartBetweenTwoQuestions: a list belongs to the start time that is returned with it.
func TestRestartBetweenTwoQuestions(t *testing.T) {
	var asked []string
	s := serve(t, nil, func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.URL.Path)
		w.Header().Set("Connection", "close")
		switch {
		case r.URL.Path != "/v1/status":
			_, _ = w.Write([]byte(`{"commands":[]}`))
		case len(asked) == 1:
			_, _ = w.Write([]byte(`{"started_at":100,"version":"1"}`))
		default:
			_, _ = w.Write([]byte(`{"started_at":200,"version":"1"}`))
		}
	})
	agents := New(Defaults())
	defer agents.Close()
	said, err := at(t, agents, Address{URL: s.URL}).Commands(t.Context())
	if err != nil || said.Started.Unix() != 200 || len(asked) != 5 {
		t.Errorf("%+v, %v after %q; wanted the second start, and its list asked for anew", said, err, asked)
	}
}

func TestBadInput(t *testing.T) {
	agents := New(Defaults())
	for _, where := range []Address{
		{},
		{URL: "192.0.2.7:9999"},
		{URL: "ftp://192.0.2.7"},
		{URL: "https://"},
		{URL: "https://u:secret@192.0.2.7"},
		{URL: "https://192.0.2.7?x=secret"},
		{URL: "https://192.0.2.7", Certificate: "secret"},
		{URL: "https://secret\x7f/"},
	} {
		if _, err := agents.At(where); !Is(err, Invalid) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%+v: %v, wanted it refused", where, err)
		}
	}
	ag := answering(t, func(*http.Request) (int, string) { t.Error("something was sent"); return 200, synced })
	for _, c := range []struct {
		name   string
		params map[string]any
		want   string
	}{
		{"sync", nil, "EXTENSION.COMMAND"},
		{"standby.sync/../x", nil, "EXTENSION.COMMAND"},
		{"standby.sync", map[string]any{"force": true}, "older agents do not know it"},
		{"deploy.get_deploy_steps", map[string]any{"node": nil, "ports": nil, "run": 1}, `"run"`},
		{"clean.execute_clean_step", map[string]any{"step": func() {}}, "no JSON"},
	} {
		if _, err := ag.Tell(t.Context(), c.name, c.params, nil); !Is(err, Invalid) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, wanted %q", c.name, err, c.want)
		}
	}
	for _, id := range []string{"", "..", "a/b", "a?b", strings.Repeat("a", 101)} {
		if _, err := ag.Wait(t.Context(), id); !Is(err, Invalid) {
			t.Errorf("id %q: %v, wanted it refused", id, err)
		}
	}
}
