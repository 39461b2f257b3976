// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/time/rate"

	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
)

const (
	logBurst    = 100 // lines of error output; after those, one in each second is logged
	keptSecrets = 256
)

var errEnded = errors.New("it has ended")

// hangError names the call for which a process was given up.
type hangError struct {
	error
	machine *machine
}

// process is one run of a program.
type process struct {
	cmd    *exec.Cmd
	input  io.WriteCloser
	life   context.Context // its cause says why the process is given up
	end    context.CancelCauseFunc
	logged chan struct{} // closed at the end of the error output
	worked atomic.Bool   // a call for a device has succeeded

	mu      sync.Mutex // guards the fields below
	lastID  uint64
	open    map[uint64]openCall
	secrets []string // the passwords of the latest answered calls
}

type openCall struct {
	call, secret, device string
	answered             chan answer
}

func startProcess(ctx context.Context, path string, log *slog.Logger) (*process, error) {
	cmd := &exec.Cmd{Path: path, SysProcAttr: &syscall.SysProcAttr{Setpgid: true}}
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")} // the rest may hold the conductor's secrets
	input, inErr := cmd.StdinPipe()
	output, outErr := cmd.StdoutPipe()
	remarks, remarksErr := cmd.StderrPipe()
	if err := cmp.Or(inErr, outErr, remarksErr); err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("check the file and its #! line, also for CRLF and a byte order mark: %w", err)
	}

	p := &process{cmd: cmd, input: input, logged: make(chan struct{}), open: map[uint64]openCall{}}
	p.life, p.end = context.WithCancelCause(ctx)
	go func() { p.end(p.readAnswers(output)) }()
	go p.logRemarks(remarks, log)
	return p, nil
}

// kill ends the process and its children, and returns why it was given up.
func (p *process) kill() error {
	_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL) // fails only if none is left
	select {
	case <-p.logged:
	case <-time.After(time.Second): // a child has left the group, and holds the pipe
	}
	_ = p.cmd.Wait() // ProcessState has the result

	p.mu.Lock()
	defer p.mu.Unlock()
	details := p.cmd.ProcessState.String()
	for _, c := range p.open {
		if c.device != "" {
			details += fmt.Sprintf("; %s for %s was open", c.call, prose.Printable(c.device))
		}
	}
	return fmt.Errorf("%w (%s)", context.Cause(p.life), details)
}

// call sends a request and waits for its answer. After an error, the process is given up.
func (p *process) call(q request, limit time.Duration) (answer, error) {
	c := openCall{call: q.Call, answered: make(chan answer, 1)}
	if q.machine != nil {
		c.secret, c.device = q.Password, q.endpoint()
	}
	p.mu.Lock()
	p.lastID++
	q.ID = p.lastID
	p.open[q.ID] = c
	p.mu.Unlock()

	hang := time.AfterFunc(limit, func() {
		p.end(hangError{fmt.Errorf("it has not answered %q within %s", c.call, limit), q.machine})
	})
	defer hang.Stop()
	if err := json.NewEncoder(p.input).Encode(q); err != nil { // one write, so lines do not mix
		p.end(errEnded)
	}

	select {
	case a := <-c.answered:
		return a, nil
	case <-p.life.Done():
		if len(c.answered) > 0 {
			return <-c.answered, nil
		}
		return answer{}, context.Cause(p.life)
	}
}

func (p *process) readAnswers(output io.Reader) error {
	lines := bufio.NewScanner(output)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		if wanted := p.deliver(lines.Bytes()); wanted != "" {
			return fmt.Errorf("it has printed `%s`: wanted %s", p.clean(lines.Text()), wanted)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("it has printed a line of more than %d bytes", maxLine)
	}
	return errEnded
}

// deliver hands a line to its call, or returns what was wanted instead. A bad answer about a device fails only its call.
func (p *process) deliver(line []byte) (wanted string) {
	var a answer
	if json.Unmarshal(line, &a) != nil { // after a value of a wrong type, it still reads the id
		wanted = "a JSON object with the types that docs/guides/DRIVERS.md names"
	}
	p.mu.Lock()
	c, isOpen := p.open[a.ID]
	p.mu.Unlock()
	if !isOpen {
		return cmp.Or(wanted, `the "id" of an open call`)
	}

	switch wanted = cmp.Or(wanted, a.lacks(c.call)); {
	case wanted != "" && c.call == callHello:
		return wanted
	case wanted != "":
		a = answer{ID: a.ID, Error: failed, breach: true}
		a.Message = fmt.Sprintf("the driver's program has answered `%s`: wanted %s", p.clean(string(line)), wanted)
	case a.Error != "":
		a.Message = p.clean(a.Message)
	case c.call != callHello:
		p.worked.Store(true)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.open, a.ID)
	p.secrets = slices.DeleteFunc(p.secrets, func(s string) bool { return s == c.secret })
	p.secrets = append(p.secrets[max(0, len(p.secrets)-keptSecrets):], c.secret)
	c.answered <- a
	return ""
}

// logRemarks logs the error output. A long line is dropped whole, because a cut could split a password.
func (p *process) logRemarks(remarks io.Reader, log *slog.Logger) {
	defer close(p.logged)
	lines := bufio.NewReaderSize(remarks, maxLine)
	limit := rate.NewLimiter(1, logBurst)
	for wasCut := false; ; {
		line, isCut, err := lines.ReadLine()
		switch {
		case err != nil:
			return
		case wasCut || isCut || !limit.Allow():
			time.Sleep(time.Millisecond) // a flood slows the program, and not the conductor
		default:
			log.Warn("a driver program reports", "text", p.clean(string(line)))
		}
		wasCut = isCut
	}
}

// clean makes a program's text fit for logs and records.
func (p *process) clean(text string) string {
	p.mu.Lock()
	secrets := slices.Clone(p.secrets)
	for _, c := range p.open {
		secrets = append(secrets, c.secret)
	}
	p.mu.Unlock()

	text = prose.Printable(redact.New(secrets...).Text(text))
	return strings.ToValidUTF8(text[:min(len(text), maxValue)], "")
}
