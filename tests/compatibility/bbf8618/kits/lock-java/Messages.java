// What a client of lock exchanges with the world.
//
// `dsys lock start` has written it, from what `dsys lock protocol` lists: there is
// nothing to change here. Without arguments a record has what counts when a component is left out;
// one of many components has methods that give a copy with another value for one of them. Nodes are
// named: "n1". Times are whole nanoseconds.

import java.util.List;

// --- Enumerations ---

enum SortOrder { NONE, ASCEND, DESCEND }

enum SortTarget { KEY, VERSION, CREATE, MOD, VALUE }

enum CompareTarget { VERSION, CREATE, MOD, VALUE, LEASE }

enum CompareResult { EQUAL, GREATER, LESS, NOT_EQUAL }

enum RequestKind { RANGE, PUT, DELETE_RANGE }

enum WatchEventType { PUT, REMOVE }

// --- Values inside others ---

record KeyValue(
    String key,
    String value,
    long createRevision,
    long modRevision,
    long version,
    long lease
) {
  KeyValue() { this("", "", 0, 0, 0, 0); }
}

record Compare(
    String key,
    CompareTarget target,
    CompareResult result,
    long version,
    long createRevision,
    long modRevision,
    String value,
    long lease
) {
  Compare() { this("", CompareTarget.CREATE, CompareResult.EQUAL, 0, 0, 0, "", 0); }

  Compare withKey(String key) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }

  Compare withTarget(CompareTarget target) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }

  Compare withResult(CompareResult result) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }

  Compare withVersion(long version) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }

  Compare withCreateRevision(long createRevision) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }

  Compare withModRevision(long modRevision) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }

  Compare withValue(String value) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }

  Compare withLease(long lease) {
    return new Compare(key, target, result, version, createRevision, modRevision, value, lease);
  }
}

record RequestOp(
    RequestKind request,
    String key,
    String rangeEnd,
    String value,
    long lease,
    long limit,
    SortOrder sortOrder,
    SortTarget sortTarget,
    long maxCreateRevision
) {
  RequestOp() { this(RequestKind.RANGE, "", "", "", 0, 0, SortOrder.NONE, SortTarget.KEY, 0); }

  RequestOp withRequest(RequestKind request) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withKey(String key) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withRangeEnd(String rangeEnd) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withValue(String value) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withLease(long lease) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withLimit(long limit) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withSortOrder(SortOrder sortOrder) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withSortTarget(SortTarget sortTarget) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }

  RequestOp withMaxCreateRevision(long maxCreateRevision) {
    return new RequestOp(request, key, rangeEnd, value, lease, limit, sortOrder, sortTarget,
                         maxCreateRevision);
  }
}

record ResponseOp(
    List<KeyValue> kvs,
    long deleted
) {
  ResponseOp() { this(List.of(), 0); }
}

record WatchEvent(
    WatchEventType event,
    KeyValue kv
) {
  WatchEvent() { this(WatchEventType.PUT, new KeyValue()); }
}

// --- Messages ---

record LeaseGrantRequest(
    @Unsigned long call,
    long ttl
) implements Dsys.Message {
  LeaseGrantRequest() { this(0, 0); }
}

record LeaseGrantResponse(
    @Unsigned long call,
    long id,
    long ttl
) implements Dsys.Message {
  LeaseGrantResponse() { this(0, 0, 0); }
}

record LeaseKeepAliveRequest(
    @Unsigned long call,
    long id
) implements Dsys.Message {
  LeaseKeepAliveRequest() { this(0, 0); }
}

record LeaseKeepAliveResponse(
    @Unsigned long call,
    long id,
    long ttl
) implements Dsys.Message {
  LeaseKeepAliveResponse() { this(0, 0, 0); }
}

record LeaseRevokeRequest(
    @Unsigned long call,
    long id
) implements Dsys.Message {
  LeaseRevokeRequest() { this(0, 0); }
}

record LeaseRevokeResponse(
    @Unsigned long call,
    long revision,
    boolean found
) implements Dsys.Message {
  LeaseRevokeResponse() { this(0, 0, false); }
}

record RangeRequest(
    @Unsigned long call,
    String key,
    String rangeEnd,
    long limit,
    SortOrder sortOrder,
    SortTarget sortTarget,
    long maxCreateRevision
) implements Dsys.Message {
  RangeRequest() { this(0, "", "", 0, SortOrder.NONE, SortTarget.KEY, 0); }

  RangeRequest withCall(@Unsigned long call) {
    return new RangeRequest(call, key, rangeEnd, limit, sortOrder, sortTarget, maxCreateRevision);
  }

  RangeRequest withKey(String key) {
    return new RangeRequest(call, key, rangeEnd, limit, sortOrder, sortTarget, maxCreateRevision);
  }

  RangeRequest withRangeEnd(String rangeEnd) {
    return new RangeRequest(call, key, rangeEnd, limit, sortOrder, sortTarget, maxCreateRevision);
  }

  RangeRequest withLimit(long limit) {
    return new RangeRequest(call, key, rangeEnd, limit, sortOrder, sortTarget, maxCreateRevision);
  }

  RangeRequest withSortOrder(SortOrder sortOrder) {
    return new RangeRequest(call, key, rangeEnd, limit, sortOrder, sortTarget, maxCreateRevision);
  }

  RangeRequest withSortTarget(SortTarget sortTarget) {
    return new RangeRequest(call, key, rangeEnd, limit, sortOrder, sortTarget, maxCreateRevision);
  }

  RangeRequest withMaxCreateRevision(long maxCreateRevision) {
    return new RangeRequest(call, key, rangeEnd, limit, sortOrder, sortTarget, maxCreateRevision);
  }
}

record RangeResponse(
    @Unsigned long call,
    long revision,
    List<KeyValue> kvs
) implements Dsys.Message {
  RangeResponse() { this(0, 0, List.of()); }
}

record PutRequest(
    @Unsigned long call,
    String key,
    String value,
    long lease
) implements Dsys.Message {
  PutRequest() { this(0, "", "", 0); }
}

record PutResponse(
    @Unsigned long call,
    long revision,
    String error
) implements Dsys.Message {
  PutResponse() { this(0, 0, ""); }
}

record DeleteRangeRequest(
    @Unsigned long call,
    String key,
    String rangeEnd
) implements Dsys.Message {
  DeleteRangeRequest() { this(0, "", ""); }
}

record DeleteRangeResponse(
    @Unsigned long call,
    long revision,
    long deleted
) implements Dsys.Message {
  DeleteRangeResponse() { this(0, 0, 0); }
}

record TxnRequest(
    @Unsigned long call,
    List<Compare> compare,
    List<RequestOp> success,
    List<RequestOp> failure
) implements Dsys.Message {
  TxnRequest() { this(0, List.of(), List.of(), List.of()); }
}

record TxnResponse(
    @Unsigned long call,
    long revision,
    boolean succeeded,
    List<ResponseOp> responses,
    String error
) implements Dsys.Message {
  TxnResponse() { this(0, 0, false, List.of(), ""); }
}

record WatchCreateRequest(
    @Unsigned long watchId,
    String key,
    String rangeEnd,
    long startRevision
) implements Dsys.Message {
  WatchCreateRequest() { this(0, "", "", 0); }
}

record WatchCancelRequest(
    @Unsigned long watchId
) implements Dsys.Message {
  WatchCancelRequest() { this(0); }
}

record WatchResponse(
    @Unsigned long watchId,
    long revision,
    boolean created,
    boolean canceled,
    long compactRevision,
    List<WatchEvent> events
) implements Dsys.Message {
  WatchResponse() { this(0, 0, false, false, 0, List.of()); }
}

record ReadRequest(
    @Unsigned long call,
    long token
) implements Dsys.Message {
  ReadRequest() { this(0, 0); }
}

record WriteRequest(
    @Unsigned long call,
    long token,
    long value
) implements Dsys.Message {
  WriteRequest() { this(0, 0, 0); }
}

record ResourceReply(
    @Unsigned long call,
    boolean accepted,
    long value,
    long highestToken
) implements Dsys.Message {
  ResourceReply() { this(0, false, 0, 0); }
}

// --- Timers ---

record NextRound() implements Dsys.Timer {}
record RequestTimeout() implements Dsys.Timer {}
record RenewalInterval() implements Dsys.Timer {}
record SessionDeadline() implements Dsys.Timer {}
record WorkDone() implements Dsys.Timer {}
record HoldLimit() implements Dsys.Timer {}

// --- Outputs ---

record Requested() implements Dsys.Output {}

record Acquired(
    long token,
    long lease
) implements Dsys.Output {
  Acquired() { this(0, 0); }
}

record Released(
    long token
) implements Dsys.Output {
  Released() { this(0); }
}

record Lost(
    long token
) implements Dsys.Output {
  Lost() { this(0); }
}

// --- Configuration ---

record LockConfig(
    String store,
    String resource,
    String lock,
    long ttl,
    long ttlMin,
    long clockErrorPercent,
    long firstAfter,
    long rounds,
    long pauseBetween,
    long increments,
    long work,
    long holdMax,
    long requestTimeout
) {
  LockConfig() { this("s1", "r1", "lock", 5, 2, 1, 0, 1, Dsys.Node.ms(50), 1, Dsys.Node.ms(50),
                      Dsys.Node.ms(20000), Dsys.Node.ms(300)); }
}

// --- Handlers ---

// Override those of what comes in: the others say that they are missing.
abstract class Handlers extends Dsys.Node {
  void onLeaseGrantRequest(String from, LeaseGrantRequest message) { unhandled(message); }
  void onLeaseGrantResponse(String from, LeaseGrantResponse message) { unhandled(message); }
  void onLeaseKeepAliveRequest(String from, LeaseKeepAliveRequest message) { unhandled(message); }
  void onLeaseKeepAliveResponse(String from, LeaseKeepAliveResponse message) { unhandled(message); }
  void onLeaseRevokeRequest(String from, LeaseRevokeRequest message) { unhandled(message); }
  void onLeaseRevokeResponse(String from, LeaseRevokeResponse message) { unhandled(message); }
  void onRangeRequest(String from, RangeRequest message) { unhandled(message); }
  void onRangeResponse(String from, RangeResponse message) { unhandled(message); }
  void onPutRequest(String from, PutRequest message) { unhandled(message); }
  void onPutResponse(String from, PutResponse message) { unhandled(message); }
  void onDeleteRangeRequest(String from, DeleteRangeRequest message) { unhandled(message); }
  void onDeleteRangeResponse(String from, DeleteRangeResponse message) { unhandled(message); }
  void onTxnRequest(String from, TxnRequest message) { unhandled(message); }
  void onTxnResponse(String from, TxnResponse message) { unhandled(message); }
  void onWatchCreateRequest(String from, WatchCreateRequest message) { unhandled(message); }
  void onWatchCancelRequest(String from, WatchCancelRequest message) { unhandled(message); }
  void onWatchResponse(String from, WatchResponse message) { unhandled(message); }
  void onReadRequest(String from, ReadRequest message) { unhandled(message); }
  void onWriteRequest(String from, WriteRequest message) { unhandled(message); }
  void onResourceReply(String from, ResourceReply message) { unhandled(message); }
  void onNextRound(NextRound timer) { unhandled(timer); }
  void onRequestTimeout(RequestTimeout timer) { unhandled(timer); }
  void onRenewalInterval(RenewalInterval timer) { unhandled(timer); }
  void onSessionDeadline(SessionDeadline timer) { unhandled(timer); }
  void onWorkDone(WorkDone timer) { unhandled(timer); }
  void onHoldLimit(HoldLimit timer) { unhandled(timer); }

  LockConfig config() { return Dsys.config(LockConfig.class); }

  @Override
  void onMessage(String from, Dsys.Message message) {
    if (message instanceof LeaseGrantRequest one) onLeaseGrantRequest(from, one);
    if (message instanceof LeaseGrantResponse one) onLeaseGrantResponse(from, one);
    if (message instanceof LeaseKeepAliveRequest one) onLeaseKeepAliveRequest(from, one);
    if (message instanceof LeaseKeepAliveResponse one) onLeaseKeepAliveResponse(from, one);
    if (message instanceof LeaseRevokeRequest one) onLeaseRevokeRequest(from, one);
    if (message instanceof LeaseRevokeResponse one) onLeaseRevokeResponse(from, one);
    if (message instanceof RangeRequest one) onRangeRequest(from, one);
    if (message instanceof RangeResponse one) onRangeResponse(from, one);
    if (message instanceof PutRequest one) onPutRequest(from, one);
    if (message instanceof PutResponse one) onPutResponse(from, one);
    if (message instanceof DeleteRangeRequest one) onDeleteRangeRequest(from, one);
    if (message instanceof DeleteRangeResponse one) onDeleteRangeResponse(from, one);
    if (message instanceof TxnRequest one) onTxnRequest(from, one);
    if (message instanceof TxnResponse one) onTxnResponse(from, one);
    if (message instanceof WatchCreateRequest one) onWatchCreateRequest(from, one);
    if (message instanceof WatchCancelRequest one) onWatchCancelRequest(from, one);
    if (message instanceof WatchResponse one) onWatchResponse(from, one);
    if (message instanceof ReadRequest one) onReadRequest(from, one);
    if (message instanceof WriteRequest one) onWriteRequest(from, one);
    if (message instanceof ResourceReply one) onResourceReply(from, one);
  }

  @Override
  void onTimer(Dsys.Timer timer) {
    if (timer instanceof NextRound one) onNextRound(one);
    if (timer instanceof RequestTimeout one) onRequestTimeout(one);
    if (timer instanceof RenewalInterval one) onRenewalInterval(one);
    if (timer instanceof SessionDeadline one) onSessionDeadline(one);
    if (timer instanceof WorkDone one) onWorkDone(one);
    if (timer instanceof HoldLimit one) onHoldLimit(one);
  }
}
