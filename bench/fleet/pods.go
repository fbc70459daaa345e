// Runs one wave of pods: reads a Wave as JSON from standard input, and prints a Result.
//
// Each pod opens a TLS connection from its own loopback address, logs in, reads secrets and leaves. Most real
// pods use Vault's Go client, so this uses the same HTTP stack, timeouts and retries. It ignores
// Retry-After, which OpenBao's client obeys.
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	callTimeout      = 60 * time.Second // includes the retries
	handshakeTimeout = 10 * time.Second
	attempts         = 3
	readsPerPod      = 3
)

type Wave struct {
	Addresses   []string
	First       int // the number of the first pod
	Pods        int
	AtOnce      int
	Connections int // if not 0, the pods share this many, as they do behind an ingress
	HTTP2       bool
	LoginPath   string
	LoginBodies []string
	SecretPaths []string
}

type Result struct {
	Outcomes    map[string]int `json:"outcomes"`
	Retries     int            `json:"retries"`
	RejectionMs []int64        `json:"rejectionMs"` // from each request to its 429
	FailureMs   []int64        `json:"failureMs"`   // from the start of each failed pod to its end
	Seconds     float64        `json:"seconds"`
	CPUMs       int64          `json:"cpuMs"`
}

var (
	wave   Wave
	result = Result{Outcomes: map[string]int{}, RejectionMs: []int64{}, FailureMs: []int64{}}
	lock   sync.Mutex
	shared []*http.Transport
)

func record(change func()) {
	lock.Lock()
	defer lock.Unlock()
	change()
}

type pod struct {
	client  *http.Client
	address string
	token   string
}

// The status is 0 if no response arrived.
type response struct {
	status int
	body   []byte
}

func (p *pod) send(ctx context.Context, method, path, body string) response {
	var connectedAt time.Time
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connectedAt = time.Now() }}
	request, err := http.NewRequestWithContext(httptrace.WithClientTrace(ctx, trace), method, p.address+path, strings.NewReader(body))
	if err != nil {
		log.Fatal(err)
	}
	if p.token != "" {
		request.Header.Set("X-Vault-Token", p.token)
	}
	received, err := p.client.Do(request)
	if err != nil {
		return response{}
	}
	defer received.Body.Close()
	content, err := io.ReadAll(received.Body)
	if err != nil {
		return response{}
	}
	if received.StatusCode == http.StatusTooManyRequests {
		record(func() { result.RejectionMs = append(result.RejectionMs, time.Since(connectedAt).Milliseconds()) })
	}
	return response{received.StatusCode, content}
}

func (p *pod) call(method, path, body string) response {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	for attempt := 1; ; attempt++ {
		last := p.send(ctx, method, path, body)
		isTemporary := last.status == 0 || last.status == 412 || last.status == 429 || last.status >= 500
		if !isTemporary || attempt == attempts || ctx.Err() != nil {
			return last
		}
		record(func() { result.Retries++ })
		time.Sleep(time.Duration(attempt*(1000+rand.Intn(500))) * time.Millisecond)
	}
}

func newTransport(number int) *http.Transport {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(number/250), byte(1+number%250))}}
	return &http.Transport{
		DialContext:         dialer.DialContext,
		ForceAttemptHTTP2:   wave.HTTP2,
		TLSHandshakeTimeout: handshakeTimeout,
		// Verifying the chain would only cost the generator time.
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}
}

func runPod(number int) string {
	var transport *http.Transport
	if len(shared) > 0 {
		transport = shared[number%len(shared)]
	} else {
		transport = newTransport(number)
		defer transport.CloseIdleConnections()
	}
	p := pod{client: &http.Client{Transport: transport}, address: wave.Addresses[number%len(wave.Addresses)]}
	login := p.call("PUT", wave.LoginPath, wave.LoginBodies[number%len(wave.LoginBodies)])
	var parsed struct {
		Auth struct {
			Token string `json:"client_token"`
		}
	}
	if login.status != http.StatusOK || json.Unmarshal(login.body, &parsed) != nil {
		return fmt.Sprint("login ", login.status)
	}
	p.token = parsed.Auth.Token
	for n := range readsPerPod {
		if read := p.call("GET", wave.SecretPaths[(number+n)%len(wave.SecretPaths)], ""); read.status != http.StatusOK {
			return fmt.Sprint("read ", read.status)
		}
	}
	return "served"
}

func main() {
	if err := json.NewDecoder(os.Stdin).Decode(&wave); err != nil {
		log.Fatal(err)
	}
	for n := 0; n < wave.Connections; n++ {
		shared = append(shared, newTransport(wave.First+n))
		shared[n].MaxConnsPerHost = 1
	}
	// The servers share the cores, so trade memory for CPU time.
	debug.SetGCPercent(800)
	var started atomic.Int64
	var workers sync.WaitGroup
	start := time.Now()
	for n := 0; n < wave.AtOnce; n++ {
		workers.Go(func() {
			for next := int(started.Add(1)); next <= wave.Pods; next = int(started.Add(1)) {
				startedAt := time.Now()
				outcome := runPod(wave.First + next - 1)
				record(func() {
					result.Outcomes[outcome]++
					if outcome != "served" {
						result.FailureMs = append(result.FailureMs, time.Since(startedAt).Milliseconds())
					}
				})
			}
		})
	}
	workers.Wait()
	result.Seconds = time.Since(start).Seconds()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		log.Fatal(err)
	}
	result.CPUMs = time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Milliseconds()
	if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		log.Fatal(err)
	}
}
