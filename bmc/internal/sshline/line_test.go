// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sshline

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/ssh"
	"pgregory.net/rapid"

	"ferrite/bmc"
	"ferrite/internal/testkit/memnet"
)

func TestNoEscapePassesHoweverItIsSplit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		escape := rapid.SampledFrom([]string{"\x1c", "\x1b("}).Draw(t, "escape")
		writes := rapid.SliceOf(rapid.StringOf(rapid.RuneFrom([]rune("\x1b\x1c(aé")))).Draw(t, "writes")

		var filter escapeFilter
		filter.forbid(escape)
		sent := ""
		for _, keys := range writes {
			sent += string(filter.append(nil, []byte(keys)))
		}

		want := strings.Join(writes, "")
		for strings.Contains(want, escape) {
			want = strings.ReplaceAll(want, escape, escape[:len(escape)-1])
		}
		require.Equal(t, want, sent)
	})
}

func TestAPromptIsFoundHoweverItIsSplit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pieces := rapid.SliceOf(rapid.StringOfN(rapid.RuneFrom([]rune("\n->")), 0, 4, -1)).Draw(t, "pieces")
		g := guard{shell: Shell{Prompt: "\n->"}}
		for _, piece := range pieces {
			g.see([]byte(piece))
		}
		require.Equal(t, strings.Contains(strings.Join(pieces, ""), "\n->"), g.sawPrompt)
	})
}

// rig is a server, a permit and a sink.
type rig struct {
	shell           func(io.ReadWriter)
	onlyInteractive bool
	expired         bool
	keyExchanges    []string
	silent          atomic.Bool
	passwords       atomic.Int32
	mayLinger       atomic.Bool

	mu   sync.Mutex
	seen string
}

func (*rig) OK(context.Context) error { return nil }
func (r *rig) Live() bool             { return !r.expired }

func (r *rig) Event(e bmc.LineEvent) {
	r.mayLinger.Store(e.MayLinger)
	r.Output([]byte("[" + e.Reason + "]"))
}

func (r *rig) Output(b []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seen += string(b)
}

func (r *rig) after(wait time.Duration) string {
	time.Sleep(wait)
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.seen
}

func (r *rig) check(_ ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
	r.passwords.Add(1)
	if string(password) != "right" {
		return nil, errors.New("wrong")
	}
	return nil, nil
}

func (r *rig) grant(requests <-chan *ssh.Request) {
	for q := range requests {
		if !r.silent.Load() || q.Type != "keepalive@openssh.com" {
			q.Reply(true, nil)
		}
	}
}

func (r *rig) serve(port *memnet.Listener) {
	cfg := &ssh.ServerConfig{}
	cfg.KeyExchanges = r.keyExchanges
	cfg.KeyboardInteractiveCallback = func(c ssh.ConnMetadata, ask ssh.KeyboardInteractiveChallenge) (*ssh.Permissions, error) {
		answers, _ := ask("", "", []string{"Password: "}, []bool{false})
		return r.check(c, []byte(strings.Join(answers, "")))
	}
	if !r.onlyInteractive {
		cfg.PasswordCallback = r.check
	}
	key, _ := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	cfg.AddHostKey(key)

	conn, _ := port.Accept()
	defer conn.Close()
	_, channels, requests, err := ssh.NewServerConn(conn, cfg)
	if err != nil {
		return
	}
	go r.grant(requests)
	for wanted := range channels {
		session, requests, _ := wanted.Accept()
		go r.grant(requests)
		r.shell(session)
	}
}

func (r *rig) login(t *testing.T, password string, verdict error) (*Line, error) {
	port := memnet.Listen()
	go r.serve(port)
	conn, err := port.DialContext(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	return Login(t.Context(), conn, "admin", password, new(KeyTypes), func(string) error { return verdict })
}

func (r *rig) attach(t *testing.T, way Way, force bool) (*Line, error) {
	l, err := r.login(t, "right", nil)
	require.NoError(t, err)
	return l, l.Attach(t.Context(), way, r, r, force)
}

func TestThePasswordGoesOnceAndOnlyToAnAdmittedKey(t *testing.T) {
	for _, interactive := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r := &rig{onlyInteractive: interactive}
			_, err := r.login(t, "right", assert.AnError)
			require.ErrorIs(t, err, assert.AnError)
			require.Zero(t, r.passwords.Load())

			_, err = r.login(t, "wrong", nil)
			require.ErrorIs(t, err, ErrRefused)
			require.EqualValues(t, 1, r.passwords.Load())

			_, err = r.login(t, "right", nil)
			require.NoError(t, err)
		})
	}
}

var throughShell = Way{Shells: []Shell{{Prompt: "\nbmc>", Command: "enter", Evict: "evict", Sign: "login:"}}}

// busyShell has a console that another session holds, and that ends by itself after a minute.
func busyShell(session io.ReadWriter) {
	keys := bufio.NewReader(session)
	for free := false; ; {
		fmt.Fprint(session, "\r\nbmc>")
		line, err := keys.ReadString('\r')
		if err != nil {
			return
		}
		fmt.Fprintln(session, line)
		time.Sleep(time.Second)
		if free {
			fmt.Fprint(session, "login:")
			time.Sleep(time.Minute)
		}
		free = line == "evict\r"
	}
}

func TestALineIsOpenOnlyWhileTheConsoleIsAttached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := (&rig{expired: true}).attach(t, throughShell, true)
		require.ErrorIs(t, err, bmc.ErrPermit)

		r := &rig{shell: busyShell}
		_, err = r.attach(t, throughShell, false)
		require.ErrorIs(t, err, bmc.ErrLineTaken)

		l, err := r.attach(t, throughShell, true)
		require.NoError(t, err)
		require.Equal(t, "login:\r\nbmc>[the BMC has left the console for its own shell]", r.after(2*time.Minute))
		require.Zero(t, l.Write([]byte("x")))
		require.Error(t, l.conn.Wait())
	})
}

func TestOnlyAServerThatHasAnsweredProbesMustGoOn(t *testing.T) {
	for neverAnswers, want := range map[bool]string{false: "[the BMC stopped answering]", true: ""} {
		synctest.Test(t, func(t *testing.T) {
			r := &rig{shell: func(io.ReadWriter) {}}
			r.silent.Store(neverAnswers)
			_, err := r.attach(t, Way{Direct: true}, true)
			require.NoError(t, err)
			require.Empty(t, r.after(5*keepAlive+time.Second))

			r.silent.Store(true)
			require.Equal(t, want, r.after(2*keepAlive))
		})
	}
}

func TestNobodyTypesThroughAnUnknownShell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{shell: func(session io.ReadWriter) { fmt.Fprint(session, "login:") }}
		l, err := r.attach(t, Way{Command: "enter"}, true)
		require.NoError(t, err)
		require.Equal(t, "login:", r.after(time.Second))
		require.ErrorIs(t, l.Refuses(true), errWatchOnly)
	})
}

func TestEverySecureKeyExchangeIsOffered(t *testing.T) {
	for _, name := range append(ssh.SupportedAlgorithms().KeyExchanges, ssh.InsecureKeyExchangeDH14SHA1) {
		_, err := (&rig{keyExchanges: []string{name}}).login(t, "right", nil)
		require.NoError(t, err, name)
	}
}

func TestAnUnknownPromptIsQuoted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{shell: func(session io.ReadWriter) { fmt.Fprint(session, "Welcome\r\n\x1b[1mother$ ") }}
		_, err := r.attach(t, throughShell, true)
		require.ErrorContains(t, err, `last line was "\x1b[1mother$"`)
	})
}

func TestNobodyTypesBesideAQuitKeyThatIsNotUnderstood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, err := (&rig{shell: busyShell}).attach(t, Way{Shells: throughShell.Shells, QuitKey: "F12"}, true)
		require.NoError(t, err)
		assert.Zero(t, l.Write([]byte("x")))
		time.Sleep(2 * time.Minute)
	})
}

func TestHostKeysAreAskedForInAnOrderThatDropbearTakes(t *testing.T) {
	const readByOldDropbear = 20
	asked := KeyTypes{}.others()
	require.Contains(t, asked, ssh.KeyAlgoED25519)

	beforeRSA := asked[:slices.Index(asked, ssh.KeyAlgoRSASHA256)]
	assert.Contains(t, beforeRSA, ssh.KeyAlgoED25519)
	assert.Contains(t, asked[:min(len(asked), readByOldDropbear)], ssh.KeyAlgoRSA)
}
