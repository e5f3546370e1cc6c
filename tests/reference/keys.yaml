# The meaning of each key of chaos.yaml, in the order of its reference page. Values and plain defaults come from the schema.
Top level:
  target: The system under test, as a [description](#target), the name of a preset, or the path of a module. Default Qflow.
  experiments: Suites, experiments and [your own](#experiments). Names on the command line win.
  environment: The [environment](../suites.md#environments), as for `--env`.
  baseline: The [baseline file](../ci.md#the-baseline-file), from this file's directory. Only findings that it lacks fail a run.
  accept: Known failures, which decide no verdict.
  faults: Your own [faults made of commands](../faults.md#any-tool-is-a-fault), by name.
  plugins: Files and packages that [extend the tool](../extending.md).
  seed: Decides every random choice. Default random.
  failureRate: How many faults are injected, from 0 to 1. With 0.3 they are three times as many as by default, and with 0 none.
  duration: The time for which each experiment injects faults, at the default `failureRate`. A bare number counts milliseconds.
  intensity: The strength of faults, from 0 to 1.
  blastRadius: The largest share of nodes that may be faulty at once, from 0 to 1.
  safetyChecks: Abort and heal when a stop condition holds.
  autoRecovery: Remove the faults when their phase ends.
  metricsCollection: Collect metrics, and the series behind the charts.
  out: The directory of the results. Default a new one in `results`.
  report: Formats beside JSON, of `html` (the default), `junit`, `markdown`, `csv` and `sarif`.
  compress: Store histories and logs with gzip.
  strict: Exit with 3 when an experiment could not run.
  secrets: Further names of variables, headers or flags whose values are [masked](../safety.md#masking).
  production: Turns on the [guards for production](../production.md).
  safety: Limits on victims, and stop conditions.
  probes: Readings from outside the run, by name, for stop conditions.
  alerts: Webhooks and commands that are told of failures, aborts and leftovers.
  objectives: Recovery objectives for the [audit record](../reports.md#print-a-record-for-an-audit).
  schedules: The times at which `serve` starts runs.
  retention: Limits on the finished runs that `serve` keeps. Default all.
  $schema: The place of the schema, for editors.
target:
  start: The command that starts a server, with placeholders such as `{port}` and `{data}`.
  before: Commands that run before the server starts, such as a migration.
  services: Databases, queues, APIs and workers, by name. Each is a preset, a command or a [map](#targetservicesname).
  env: &env Environment variables. Commands inherit only `PATH`, `HOME`, `TMPDIR` and `LANG`.
  envFile: &envFile Files of `NAME=value` lines. `env` wins.
  keepBraces: &keepBraces Names under `env` whose unknown braces arrive as typed, as those of `envFile` do.
  files: &files Templates that are filled into `{data}`, by the name of the resulting file.
  directory: &directory The working directory of commands. Default the folder of this file.
  port: &port The port of a program that always takes the same one.
  ready: &ready A request that gets a status below 400 once the program is ready.
  startsWithin: &startsWithin The longest time from a start until the program is ready.
  stopSignal: &stopSignal The signal of a graceful stop. Default SIGTERM.
  reuse: Run `before` or the jobs of Compose once, and [keep a deployment that passed](../speed.md#reusing-deployments) for the next experiment.
  nodes: The number of servers to start, or a [list of running ones](#targetnodes).
  compose: The files or the running project of [Compose](../compose.md).
  kubernetes: The workloads on [Kubernetes](../kubernetes.md).
  entry: In containers, the `SERVICE:PORT` that gets the requests.
  write: The request that stores `{value}`.
  read: The request that shows the stored value. `races` and `calls` need none.
  operations: Several [writes with their reads](../operations.md#several-operations), by name.
  login: Requests that log in. They run again after a 401.
  setup: Requests that run once after the login, such as one that creates a parent.
  headers: Headers of every request.
  acknowledged: &acknowledged Statuses beside 2xx that acknowledge a write, such as 302.
  refused: &refused Statuses, and texts of a body, that are a correct "no" to a write. The write did not happen, and counts as served.
  retried: &retried Clients repeat the write until it is acknowledged. It must take effect once.
  stores: &stores With `false`, the write truly stores nothing, so `races` and `calls` expect no lasting change.
  nothing: &nothing Text in a read's response which means that there is no value.
  valueAt: &valueAt The only field of a read's response in which the value counts.
  rate: Requests a second for a store. For an application it counts writes (default 20), and as many reads come on top.
  timeout: The time that one request may take. Default 3s for an application.
  promises: The [guarantees](#targetpromises) that the checks hold the system to.
  invariant: &invariant A command that must exit with 0 in the end, such as an audit of the database.
  ignore: Services, tables, columns, keys and HTTP calls that `races` and `calls` do not compare.
  compare: Services, tables, columns, keys and HTTP calls whose differences fail, even if they are logs, caches or messages.
  messages: Services and HTTP calls that only send a message. A repeated or lost one is a note, as it is for a mail over SMTP.
  commands: By name, the [commands that a scheduler runs](../background.md#test-the-commands-that-cron-runs). `races` and `calls` test them.
  redelivered: Endpoints and operations [whose sender repeats its requests](../background.md#webhooks).
  undoCalls: Further HTTP calls that [take an earlier call back](../outside.md#keys-and-refunds), as a refund does.
  idempotencyFields: Further top-level fields of HTTP calls that their receiver [takes as an idempotency key](../outside.md#keys-and-refunds).
  restarts: With `false`, `calls` cuts the connections of a caller instead of killing it.
  singleProcess: With `true`, the application runs in one process in production, so `races` trusts a [lock in its memory](../timing.md#a-lock-in-memory).
  tests: In place of `start`, the command of [tests that call the application in their own process](../tests.md).
  traffic: A command whose [requests are recorded](../traffic.md) for `races` and `calls`, or `manual`.
  outside: The [hosts that the application may call](../outside.md), each with `stub`, `record`, `refuse` or a map. All others are refused.
  allowOutsideCalls: Consent that the run repeats real outside calls. With `outside`, it covers only Unix sockets, and the programs that nothing can guard on this machine.
  readState: Services that the run has not started, and whose data `races` and `calls` may read.
  cas: A store's request that sets `{value}` only where `{expected}` is.
  mismatch: Text in a response which means that a `cas` met another value, a lock is taken, or a transaction met a conflict. `{ without }` names a text that such a response lacks.
  lock: The requests of [a lock with a lease](workloads.md#locks).
  transaction: The requests of [a transaction](workloads.md#transactions).
  queue: The requests of [a queue](workloads.md#queues).
  counter: The requests of [a counter](workloads.md#counters-and-ids).
  ids: The requests of [a generator of ids](workloads.md#counters-and-ids).
  events: The requests of [a broadcast](workloads.md#events).
  document: The requests of [a replicated document](workloads.md#documents).
  content: The requests of [content by its hash](workloads.md#content).
  slow: A [request that occupies a worker](workloads.md#a-slow-request) for a second or more.
  peer: "[How one peer is written](../clusters.md#form-a-cluster) in `{peers}`, `{nodes}`, `{first-node}` and `{peer-args}`."
  id: A command that prints the `{id}` of a node in its last line.
  prepare: Commands that run once for the whole cluster, before the first start. `{cluster}` is their folder.
  initialize: Commands that run for each new disk, before the node starts on it.
  extraArguments: Words that follow `start` on [some occasions](#targetextraarguments).
  newIdentity: Commands that give the copy of a node's data in `{data}` new keys, for [strangers](../byzantine.md#the-faults).
  byzantine: The nodes that the system tolerates may be [Byzantine](../byzantine.md). `tolerates` then defaults to fewer than a third.
  chain: How to read [the finalised blocks](#targetchain) of a node, for the check `agreement`.
  mayRestoreBackup: A node may come back from an old copy of its disk, so the fault `old-disk` is allowed. `byzantine` implies it.
  mayLoseDisk: A node may come back with an empty disk, so built-in experiments wipe nodes.
  logLines: The [log lines](#targetloglines) at which built-in experiments inject their faults.
  leader: A request whose response tells the leader.
  tolerates: The number of nodes that the system survives losing. Default fewer than half.
  upgrade: The command of the next build, for `nodes/rolling-upgrade`.
  downgrade: With `false`, upgraded nodes do not change back.
  tls: Send the requests by HTTPS.
  ipv6: The nodes listen on `::1`.
  name: The name in results, by which runs are compared. Without it, the output names the file.
  version: The version in reports.
  labels: Labels of the nodes, for `safety.requiredLabels`.
  preset: The [database or queue](../databases.md) to test.
  settings: &settings Settings of the preset's server, by their own names.
  stream: For `nats`, the configuration of the stream.
  messageIds: For `nats`, `false` publishes without `Nats-Msg-Id`.
  reads: For `etcd`, the consistency that reads ask for.
  confirmedBy: For `redis`, the number of replicas that `WAIT` demands.
target.services.NAME:
  preset: A [server that the tool knows how to start](../applications.md#presets).
  image: Beside `tests`, the Docker image from which [that server runs](../test-databases.md#installed-or-in-docker).
  platform: The platform of that image, such as `linux/amd64`. Default that of your Compose file, or else of the engine.
  settings: *settings
  start: The command that starts the service.
  url: The URL of a service that runs already. Only its links get faults.
  allowRemoteWrites: Consent to write to a `url` beyond loopback.
  env: *env
  envFile: *envFile
  keepBraces: *keepBraces
  files: *files
  directory: *directory
  port: The port that a command always takes, or that the callers of a preset have [built in](../applications.md#a-port-that-is-built-in).
  ready: *ready
  startsWithin: *startsWithin
  stopSignal: *stopSignal
  role: For Compose, overrides the [role](../compose.md#services) that the run finds.
  allowsExits: For Compose, the service may exit, and its restart policy starts it again.
target.outside.NAME:
  stub: Answers by call, such as `POST /v1/labels/{id}/void`. The first match counts.
  record: Calls without a stub pass to the real host while the application starts and the tests run.
  service: The service that gets the calls, without TLS.
target.outside.NAME.stub.NAME:
  status: The status of the answer.
  headers: Its headers.
  body: Text, or a value that is sent as JSON. `{id}` is a fresh id. Default the fields of the request, with an `id`.
target.operations.NAME:
  write: The request that changes something.
  read: The request that shows the change. Default that of the operation which `write` names.
  after: An operation that comes first, although no placeholder names it.
  headers: Further headers of this operation. Conditional ones, such as `If-Match`, stay off its read.
  acknowledged: *acknowledged
  refused: *refused
  retried: *retried
  stores: *stores
  nothing: *nothing
  valueAt: *valueAt
  becomes: &becomes Fields that the read of each acknowledged item has in the end. A list of maps allows several ends.
  once: &once The place that counts the effects of a write, which must be one.
target.operations.NAME.once: &counted
  ask: The request that lists or counts the effects. It bypasses the fault proxies. Default the read.
  count: The path of the list or number in the response.
target.login: &step
  send: The request of this step.
  as: The name by which placeholders refer to its response.
  headers: Further headers of this step.
  refused: Statuses from 400 to 499, or texts of such a response, that count as success, such as the 409 of a second sign-up.
target.setup: *step
target.extraArguments:
  bootstrap: For the very first start of n1.
  join: For the first start of the other nodes.
  newDisk: For a start after a wipe. Default those of `join`.
  restart: For any other start.
  afterOutage: After all nodes were down, for the one that stopped last. Default those of `restart`.
target.mismatch:
  without: Text in the response to a condition that has held, such as `succeeded` for etcd.
target.chain:
  block: The request for the finalised block at `{height}`. Heights count from 1, without a gap.
  digestAt: The path of the block's digest in that response.
  accusedAt: The path of the keys against which the block holds evidence. `*` stands for each item of a list.
  signersAt: The path of the keys whose signatures the block holds, for `promises.quarantine`.
  signer: The request for a node's own key.
  signerAt: The path of the key in that response. Default the whole body.
target.logLines:
  consensus: Texts in the lines that mark the steps of an election or a round. `*` stands for any text.
  catchUp: Texts in the lines of a node that has begun to fetch the state.
target.lock:
  acquire: The requests that take the lock `{key}` for the holder `{value}`, without waiting. The lease is `{lease.ms}` or `{lease.seconds}`.
  release: The requests that free it. They must leave the lock of a later holder alone.
  tokenAt: The path of the fencing token in the last response of `acquire`.
target.transaction:
  begin: The requests that open a transaction. Without them, a transaction is reads and one conditional batch.
  read: The request that reads `{key}`. Without `begin`, it defaults to the target's `read`.
  write: With `begin`, the request that writes `{value}`. Otherwise the JSON for one write of the batch.
  unchanged: The JSON for the condition that a key is as it was read. It takes `{expected}`, and fields such as `{read.version}`.
  absent: The JSON for the condition that a key is still missing.
  commit: The request that commits. A batch has `{conditions}` and `{writes}` in it.
  rollback: The requests that end a transaction after a failed step.
target.queue:
  enqueue: The requests that add the message `{value}`.
  dequeue: The requests that take and acknowledge one message.
  messages: The requests that list all messages in their order.
target.counter:
  increment: The requests that add `{value}` to the counter `{key}`.
  count: The requests that read it.
  countAt: The path of the sum in that response. Default the whole body.
target.ids:
  generate: The requests that make a new id.
  idAt: The path of the id in that response. Default the whole body.
target.events:
  publish: The requests that publish `{value}` at a node.
  deliveries: The requests that list the events which that node has delivered, the oldest first.
  clockAt: The path of the Lamport time or vector clock within each listed event.
target.document:
  insert: The requests that add the entry `{value}` to the list in the document `{key}`.
  entries: The requests that show that list.
  rename: The requests that overwrite one field of the document.
  title: The requests that show that field.
target.content:
  put: The requests that store the content `{value}`.
  get: The requests that return it, by a field such as `{put.Hash}`.
target.slow: &ofOperation
  send: The request of this step. The steps of locks, transactions and the other operations above have the same keys.
  as: The name by which later steps refer to its response, as in `{session.ID}`.
  headers: Further headers of this step.
  upload: The name of a form field. The body is a form with `{value}` as the file of that field.
target.lock.acquire: *ofOperation
target.lock.release: *ofOperation
target.transaction.begin: *ofOperation
target.transaction.read: *ofOperation
target.transaction.write: *ofOperation
target.transaction.rollback: *ofOperation
target.queue.enqueue: *ofOperation
target.queue.dequeue: *ofOperation
target.queue.messages: *ofOperation
target.counter.increment: *ofOperation
target.counter.count: *ofOperation
target.ids.generate: *ofOperation
target.events.publish: *ofOperation
target.events.deliveries: *ofOperation
target.document.insert: *ofOperation
target.document.entries: *ofOperation
target.document.rename: *ofOperation
target.document.title: *ofOperation
target.content.put: *ofOperation
target.content.get: *ofOperation
target.promises:
  within: The longest time from the end of a fault until the system has recovered. Default 10s for an application.
  becomes: *becomes
  once: *once
  without: For each service, the requests that are still served while it is faulty.
  invariant: *invariant
  honestErrors: A wrong answer during a fault is a failure, and not only a warning.
  consistency: Whether a store's reads may be stale. Default `linearizable`.
  failover: The longest time without service after the leader is lost.
  isolation: The isolation level of transactions. Default `serializable`; for `postgres`, the level of its settings.
  delivery: The guarantee of a queue. Default `at-least-once`.
  ordered: A queue keeps the order of its messages, and all replicas of a document have one order of its entries.
  broadcast: The [guarantee for events](workloads.md#events). Default `causal`.
  quarantine: Longest time from evidence against a node until no block holds its signature.
  logicalClocks: The logical clock of an event is later than those of its causes. `events.clockAt` implies it.
  fencing: The resource behind a lock refuses old tokens.
target.promises.once: *counted
target.traffic:
  run: The command, several on a line each, or `manual`. `{url}` is the recording proxy.
  env: The command's variables. It inherits only `PATH`, `HOME`, `TMPDIR` and `LANG`.
  envFile: Files with further variables.
  port: The port of the proxy, for tests that have one built in.
  skip: Endpoints that get no cases. `*` stands for any text.
  restartOnRewind: Restart the application at each rewind, since it keeps rows in memory.
  openapi: A file, or `{url}/PATH`. It names the endpoints, and shows those that the traffic never reached.
  repeatCallsTo: Services with a `url` whose calls the cases may repeat.
  idleTimeout: A command that sends no request for so long is ended. The default is 2 minutes.
target.tests:
  run: The command, or several on a line each.
  env: Variables beside those of your shell. `{db}` is the URL of a service.
  envFile: Files with further variables.
  skip: Endpoints that get no cases. `*` stands for any text.
  entries: The [functions](../entries.md#test-a-function) that your tests call, and that get all cases.
  idleTimeout: A command that is silent for so long is ended. The default is 3 minutes, and 15 before the first test.
target.tls:
  ca: The file of the certificate authority.
  cert: The file of the client's certificate, for mutual TLS.
  key: The file of the client's key.
  servername: The name in the server's certificate, where that is not its address.
target.nodes:
  url: The address of a running node.
  pid: Its process on this machine, as a number or a file that holds it.
  start: The command that brings it back. Without it the node is never killed.
target.compose:
  file: Compose files, from which the run starts a project of its own.
  profiles: As `--profile` of Compose.
  envFile: As `--env-file` of Compose.
  jobs: One-shot services that no other waits for. Default a guess from their names.
  project: The name of a running project to attach to.
target.kubernetes:
  context: The context of `kubectl`.
  namespace: An existing namespace with the label `qflow-chaos/allowed=true`.
  selector: A label selector for the workloads.
  manifests: A file, directory or kustomization to deploy into a namespace of the run's own.
  sidecarImage: As `--sidecar-image`.
  allow: Consent to faults that do not end by themselves.
accept:
  finding: The id of the one finding that is accepted.
  check: In place of `finding`. The [check](checks.md) whose findings are all accepted.
  why: The reason, for the report.
  in: Experiments or suites. Default all.
  until: The last day of the entry, in UTC.
experiments:
  name: The name, as `SUITE/NAME`.
  extends: An experiment of the target, which gives its workload and its checks of safety and durability.
  timeline: The faults.
  checks: The [checks](checks.md), each as a name, or a name with options.
  workload: The clients' requests, such as `register` or `set`. Default as the checks need.
  nodes: The size of the cluster, unless the target has its own. Default 4.
  question: The question, for the report.
  expectation: The expected answer, for the report.
  allowsExits: A fault may make a node exit, and the run then restarts it.
  beyondTolerance: Allows more victims at once than the target tolerates.
  configuration: The generated configuration of a scenario, as a search saves it.
experiments.timeline:
  fault: The [fault](../faults.md#the-built-in-faults), as a name, or a name with options.
  at: The time from the start of the timeline. Default 0s.
  for: The length, counted from its verification. Default 5s.
  nodes: The victims, as a role, a number, names or a map. Default 1.
  when: A log line to wait for.
  quiet: Clients send nothing from before the fault until it is removed.
  whenReady: Wait until earlier faults are over and every node reports ready.
experiments.timeline.nodes:
  role: The role of the victims.
  count: Their number.
  service: Their service. Default the first.
experiments.timeline.when:
  log: Text in a node's output. `*` stands for any text.
  within: The longest wait. Default 10s, at most 60s.
  otherwise: With `inject`, the fault comes after that wait. By default the run is inconclusive.
experiments.beyondTolerance:
  nodes: The most victims at once.
  why: The reason, for the report.
faults.NAME:
  inject: The command that starts the fault. It may return with 0, or keep running.
  verify: A command that exits with 0 while the fault is in effect, and with 1 otherwise.
  undo: The command that removes the fault, or `SIGTERM` if stopping `inject` is enough. It may run twice, or without an injection.
  timeout: The time for the fault to take effect, for `undo` to return, and for the effect to end. Default 10s, at most 60s.
  safe: Declares that the commands destroy no data, which production requires.
  env: *env
  envFile: *envFile
  keepBraces: *keepBraces
  directory: *directory
safety:
  requiredLabels: Only nodes with these labels get faults.
  protectedNodes: These nodes or services get no faults.
  stopConditions: Further [conditions](../safety.md#let-a-run-stop-itself) that abort a run.
  stopAfterAborts: After so many aborts in a row, no further experiment starts.
  allowWrites: In production, consent to send writes.
  rampPause: In production, the time for which signals are watched after each step. Default 3s, or 30s with Prometheus.
  badSecondsPerWeek: In production, the budget of seconds with a signal out of bounds. Default 300.
  budgetDirectory: The folder of that budget's accounts. Default one in `.qflow-chaos`.
safety.stopConditions:
  stop: The kind of condition.
  forMs: Milliseconds for which the condition must hold.
  floor: The lowest availability, from 0 to 1.
  ceiling: The highest error rate, from 0 to 1.
  ms: The bound on latency, in milliseconds.
  quantile: The quantile of latency that is held to `ms`.
  overMs: The scheduling delay, in milliseconds, from which the host counts as starved.
  memoryBytes: Bytes of memory that must stay free.
  diskBytes: Bytes of disk that must stay free.
  probe: The name of a probe.
  above: Stop at a reading above this number.
  below: Stop at a reading below this number.
  everyMs: Milliseconds between readings. Default 1000.
  windows: The deadline, in multiples of the fault phase.
probes.NAME:
  http: A URL. The reading is the response time of a GET, in milliseconds.
  status: The expected status of `http`. Default 2xx.
  contains: Text that the response to `http` must hold.
  prometheus: The URL of a Prometheus server.
  query: PromQL that returns one number.
  maxAge: The age from which samples count as no data. Default 60s.
  url: A URL that responds with a number.
  command: A command that prints a number.
  headers: Headers of the probe's request.
  timeout: The time that a reading may take. Default 2s.
alerts:
  on: The events to report. `residue` means that something is left behind.
  webhook: An address that gets the event as JSON.
  command: A command that gets the event as JSON on standard input.
  attempts: The most attempts at delivery. Default 4.
  withinMs: Milliseconds that one attempt may take.
alerts.webhook:
  url: The URL. Reports show only its host.
  headers: Headers of the request.
objectives:
  rto: The recovery time objective, as a time.
  rpo: The recovery point objective, which is the longest acceptable span of lost writes.
schedules:
  name: Lower-case letters, digits and dashes.
  cron: Five fields, six with seconds first, or a name such as `'@daily'`.
  timeZone: An IANA name, for `cron`, `workingHours` and `blackout`.
  workingHours: The hours in which runs may start. They may cross midnight. Default always.
  blackout: Dates on which no run starts. A range `FROM..TO` includes both ends.
  experiments: Experiments or suites among those of the file. Default all.
  pick: Each run takes so many of them, at random. Default all.
schedules.workingHours:
  days: The days of the week. Default Monday to Friday.
  from: Runs start at this time of day or later.
  to: Runs start before this time of day.
retention:
  runs: The number of newest runs to keep.
  days: The age in days after which a run is deleted.
