// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kubernetes

import (
	"crypto/tls"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/testkit/testwait"
)

// outside is the test's address on the pods' network: that of the load balancer, the agents and the web server.
// The simulators accept only addresses of the loopback block.
const outside = "127.77.0.254"

// kubelet runs the pods of a StatefulSet.
type kubelet struct {
	t *testing.T
	objects
	binary string
	roots  []string // by ordinal; each holds its pod's volumes
	pods   []atomic.Pointer[pod]
	made   int // pods so far; each has an address of its own
}

type pod struct {
	*launch.Process
	ip      string
	network *launch.Process // holds the network namespace
	ready   atomic.Bool
	ending  atomic.Bool
}

func newKubelet(t *testing.T, o objects, binary string) *kubelet {
	t.Helper()
	require.Len(t, o.set.Template.Spec.Containers, 1)
	require.Equal(t, "Parallel", o.set.PodManagementPolicy, "no pod is ready alone, so the second would never start")
	peers := o.services[o.set.ServiceName]
	require.True(t, peers.ClusterIP == "None" && peers.PublishNotReadyAddresses, "the pods would have no names before they are ready")
	k := &kubelet{t: t, objects: o, binary: binary, pods: make([]atomic.Pointer[pod], o.set.Replicas)}
	for i := range k.pods {
		k.roots = append(k.roots, t.TempDir())
		k.makeRoot(i)
	}
	run(t, "sh", "-ec", `echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
ip link add pods type bridge && ip addr add `+outside+`/24 dev pods scope global && ip link set pods up
ip route add local 127.0.0.0/15 dev lo && ip route del local 127.0.0.0/8 table local`)
	for _, s := range o.services {
		for _, p := range s.Ports {
			if s.LoadBalancerIP != "" {
				k.balance(net.JoinHostPort(s.LoadBalancerIP, strconv.Itoa(p.Port)), k.port(p.TargetPort))
			}
		}
	}
	return k
}

func (k *kubelet) container() container { return k.set.Template.Spec.Containers[0] }

func (k *kubelet) name(i int) string { return fmt.Sprintf("%s-%d", k.set.Name, i) }

func (k *kubelet) port(name string) string {
	for _, p := range k.container().Ports {
		if p.Name == name {
			return strconv.Itoa(p.ContainerPort)
		}
	}
	k.t.Errorf("the container has no port %q", name)
	return ""
}

// makeRoot stands for the image. Root owns all of it, so the pod's user can write only to volumes.
func (k *kubelet) makeRoot(i int) {
	root := k.roots[i]
	run(k.t, "install", "-D", k.binary, root+"/usr/bin/ferrite")
	run(k.t, "install", "-D", "-m", "644", "/etc/ssl/certs/ca-certificates.crt", root+"/etc/ssl/certs/ca-certificates.crt")
	run(k.t, "install", "-d", root, root+"/proc")
	require.NoError(k.t, syscall.Mount("proc", root+"/proc", "proc", syscall.MS_RDONLY, ""))
	k.t.Cleanup(func() { assert.NoError(k.t, syscall.Unmount(root+"/proc", syscall.MNT_DETACH)) })
}

// mountVolumes makes all volumes anew, except a claimed one that exists.
func (k *kubelet) mountVolumes(i int) {
	spec := k.set.Template.Spec
	group := strconv.Itoa(spec.SecurityContext.FSGroup)
	for _, m := range k.container().VolumeMounts {
		dir := k.roots[i] + m.MountPath
		if m.Name == k.set.VolumeClaimTemplates[0].Metadata.Name {
			run(k.t, "install", "-d", "-m", "2775", "-g", group, dir, dir+"/lost+found")
		}
		for _, v := range spec.Volumes {
			if v.Name != m.Name {
				continue
			}
			require.NoError(k.t, os.RemoveAll(dir))
			if v.EmptyDir != nil {
				run(k.t, "install", "-d", "-m", "2777", "-g", group, dir)
				continue
			}
			run(k.t, "install", "-d", "-m", "2755", "-g", group, dir, dir+"/..data")
			for _, source := range v.Projected.Sources {
				for _, object := range source {
					require.Contains(k.t, k.files, object.Name)
					for name, text := range k.files[object.Name] {
						require.NoError(k.t, os.WriteFile(filepath.Join(dir, "..data", name), []byte(text), v.Projected.DefaultMode))
						require.NoError(k.t, os.Symlink("..data/"+name, filepath.Join(dir, name)))
					}
				}
			}
		}
	}
}

// loseVolume deletes the claimed volume of a pod that has ended.
func (k *kubelet) loseVolume(i int) {
	for _, m := range k.container().VolumeMounts {
		require.NoError(k.t, os.RemoveAll(k.roots[i]+m.MountPath))
	}
}

func (k *kubelet) environment(i int, ip string) (env []string) {
	for _, from := range k.container().EnvFrom {
		require.Contains(k.t, k.files, from.ConfigMapRef.Name)
		for name, value := range k.files[from.ConfigMapRef.Name] {
			env = append(env, name+"="+value)
		}
	}
	fields := map[string]string{"metadata.name": k.name(i), "status.podIP": ip}
	for _, e := range k.container().Env {
		if e.ValueFrom != nil {
			require.Contains(k.t, fields, e.ValueFrom.FieldRef.FieldPath)
			e.Value = fields[e.ValueFrom.FieldRef.FieldPath]
		}
		env = append(env, e.Name+"="+e.Value)
	}
	return env
}

// create starts pod i with an address that no pod has had.
func (k *kubelet) create(i int) {
	k.made++
	p := &pod{ip: fmt.Sprintf("127.77.0.%d", k.made), network: start(k.t, "a namespace", nil, "unshare", "-n", "sleep", "infinity")}
	holder := strconv.Itoa(p.network.Cmd.Process.Pid)
	testwait.Until(k.t, "a network namespace", func() bool {
		here, _ := os.Readlink("/proc/self/ns/net")
		there, err := os.Readlink("/proc/" + holder + "/ns/net")
		return err == nil && there != here
	})
	run(k.t, "sh", "-ec", fmt.Sprintf("ip link add v%[1]d type veth peer name eth0 netns %s && ip link set v%[1]d master pods up", k.made, holder))
	run(k.t, "nsenter", "-n", "-t", holder, "sh", "-ec", fmt.Sprintf(`echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
ip link set lo up && ip addr add 127.0.0.1/32 dev lo && ip addr del 127.0.0.1/8 dev lo
ip addr add %s/24 dev eth0 scope global && ip link set eth0 up && ip route add 127.1.0.0/16 via %s src %[1]s`, p.ip, outside))
	k.mountVolumes(i)

	user := k.set.Template.Spec.SecurityContext
	command := append([]string{
		"nsenter", "-n", "-t", holder, "setpriv", "--pdeathsig", "KILL", "--no-new-privs", "nsenter", "--root=" + k.roots[i], "--wd=" + k.roots[i],
		"-S", strconv.Itoa(user.RunAsUser), "-G", strconv.Itoa(user.RunAsGroup),
	}, append(k.container().Command, k.container().Args...)...)
	p.Process = start(k.t, k.name(i)+" at "+p.ip, k.environment(i, p.ip), command...)
	k.pods[i].Store(p)
	k.publishNames()

	var probing sync.WaitGroup
	c := k.container()
	probing.Go(func() { k.probe(p, c.ReadinessProbe, func(ok bool) bool { p.ready.Store(ok); return true }) })
	probing.Go(func() {
		alive := func(ok bool) bool {
			return assert.True(k.t, ok || p.ending.Load(), "%s would have been restarted", k.name(i))
		}
		k.probe(p, c.StartupProbe, func(ok bool) bool { return !alive(ok) })
		k.probe(p, c.LivenessProbe, alive)
		assert.True(k.t, p.ending.Load(), "%s has ended by itself", k.name(i))
	})
	k.t.Cleanup(func() { p.ending.Store(true); p.Kill(); probing.Wait() })
}

// publishNames stands for the headless Service. A Go program reads the file again after five seconds, like a record that is cached.
func (k *kubelet) publishNames() {
	hosts := "127.0.0.1 localhost\n"
	for i := range k.pods {
		if p := k.pods[i].Load(); p != nil && p.Runs() {
			hosts += fmt.Sprintf("%s %s.%s\n", p.ip, k.name(i), k.set.ServiceName)
		}
	}
	for _, root := range k.roots {
		require.NoError(k.t, os.WriteFile(root+"/etc/hosts", []byte(hosts), 0o644)) // the pod's user reads it
	}
}

// probe reports each success, and each failure from the threshold on, until the pod ends or result returns false.
func (k *kubelet) probe(p *pod, how probe, result func(ok bool) bool) {
	client := http.Client{Timeout: seconds(how.TimeoutSeconds), Transport: &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, // as a kubelet does
	}}
	url := strings.ToLower(how.HTTPGet.Scheme) + "://" + net.JoinHostPort(p.ip, k.port(how.HTTPGet.Port)) + how.HTTPGet.Path
	for failures := 0; p.Runs(); {
		failures++
		if r, err := client.Get(url); err == nil {
			_ = r.Body.Close()
			if r.StatusCode < http.StatusBadRequest {
				failures = 0
			}
		}
		if (failures == 0 || failures >= how.FailureThreshold) && !result(failures == 0) {
			return
		}
		select {
		case <-p.Done:
		case <-time.After(seconds(how.PeriodSeconds)):
		}
	}
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

// delete ends pod i as Kubernetes does.
func (k *kubelet) delete(i int) {
	p := k.pods[i].Load()
	grace := time.After(seconds(k.set.Template.Spec.TerminationGracePeriodSeconds))
	p.ending.Store(true)
	time.Sleep(seconds(k.container().Lifecycle.PreStop.Sleep.Seconds))
	require.NoError(k.t, p.Cmd.Process.Signal(syscall.SIGTERM))
	select {
	case <-p.Done:
		assert.Zero(k.t, p.Cmd.ProcessState.ExitCode(), "the exit code of %s", k.name(i))
	case <-grace:
		k.t.Errorf("%s has not ended in its grace period", k.name(i))
	}
	k.crash(i)
}

// crash ends pod i and its network at once.
func (k *kubelet) crash(i int) {
	p := k.pods[i].Load()
	p.ending.Store(true)
	p.Kill()
	p.network.Kill()
	k.publishNames()
}

// available waits until pod i has been ready for minReadySeconds, which is all that an update waits for.
func (k *kubelet) available(i int) {
	p, since := k.pods[i].Load(), time.Now()
	testwait.Within(k.t, patience, k.name(i)+" to be available", func() bool {
		require.True(k.t, p.Runs(), "%s has ended", k.name(i))
		if !p.ready.Load() {
			since = time.Now()
		}
		return time.Since(since) > seconds(k.set.MinReadySeconds)
	})
}

// balance passes each connection to a pod that is ready and not being deleted.
func (k *kubelet) balance(address, port string) {
	l, err := net.Listen("tcp", address)
	require.NoError(k.t, err)
	k.t.Cleanup(func() { _ = l.Close() })
	pass := func(in net.Conn) {
		defer in.Close()
		for _, i := range rand.Perm(len(k.pods)) {
			p := k.pods[i].Load()
			if p == nil || !p.ready.Load() || p.ending.Load() {
				continue
			}
			out, err := net.DialTimeout("tcp", net.JoinHostPort(p.ip, port), 5*time.Second)
			if err != nil {
				return
			}
			go func() { _, _ = io.Copy(out, in); _ = out.Close() }()
			_, _ = io.Copy(in, out)
			return
		}
	}
	go func() {
		for in, err := l.Accept(); err == nil; in, err = l.Accept() {
			go pass(in)
		}
	}()
}
