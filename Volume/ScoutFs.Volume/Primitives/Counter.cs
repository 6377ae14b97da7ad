namespace ScoutFs.Volume.Primitives;

/// <summary>The event counters of a node. The names are those of Linux scoutfs in Pascal case: <c>block_cache_free</c>
/// is BlockCacheFree.</summary>
/// <remarks>The names are stable, because scripts read them. Counters marked "Always 0" have no equivalent event in
/// this implementation.</remarks>
public enum Counter
{
    /// <summary>Extents allocated for file data.</summary>
    AllocAllocData,

    /// <summary>Metadata blocks allocated from a list.</summary>
    AllocAllocMeta,

    /// <summary>Data extents freed by files.</summary>
    AllocFreeData,

    /// <summary>Metadata blocks freed to a list.</summary>
    AllocFreeMeta,

    /// <summary>New head blocks added to freed lists whose first block was full.</summary>
    AllocFreedFill,

    /// <summary>Changes deferred until after a commit because the avail list was low.</summary>
    AllocListAvailLo,

    /// <summary>Changes deferred until after a commit because the freed list was nearly full.</summary>
    AllocListFreedHi,

    /// <summary>Transfers between lists and trees of free blocks.</summary>
    AllocMove,

    /// <summary>Extents moved by these transfers.</summary>
    AllocMovedExtent,

    /// <summary>List blocks that did not match their reference.</summary>
    AllocStaleListBlock,

    /// <summary>Cached blocks accessed again since the last eviction scan.</summary>
    BlockCacheAccessUpdate,

    /// <summary>Block reads that failed because every cache slot was in use.</summary>
    BlockCacheAllocFailure,

    /// <summary>Always 0: memory of cached blocks is allocated once.</summary>
    BlockCacheAllocPageOrder,

    /// <summary>Always 0: memory of cached blocks is allocated once.</summary>
    BlockCacheAllocVirt,

    /// <summary>Metadata block reads that failed with a device error.</summary>
    BlockCacheEndIoError,

    /// <summary>Cached blocks evicted to free a slot.</summary>
    BlockCacheIsolateRemoved,

    /// <summary>Cached blocks that eviction skipped because they were recently used.</summary>
    BlockCacheIsolateRotate,

    /// <summary>Cached blocks that eviction skipped because they were in use.</summary>
    BlockCacheIsolateSkip,

    /// <summary>Cached blocks replaced by a block that this node wrote to the same location.</summary>
    BlockCacheForget,

    /// <summary>Cached blocks dropped, for whatever reason.</summary>
    BlockCacheFree,

    /// <summary>Always 0: memory of cached blocks is allocated once.</summary>
    BlockCacheFreeWork,

    /// <summary>Cached blocks that did not match a reference and were read again.</summary>
    BlockCacheRemoveStale,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    BlockCacheCountObjects,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    BlockCacheScanObjects,

    /// <summary>Btree blocks compacted to reclaim free space.</summary>
    BtreeCompactValues,

    /// <summary>Always 0: the memory is preallocated.</summary>
    BtreeCompactValuesEnomem,

    /// <summary>Single-item btree deletions.</summary>
    BtreeDelete,

    /// <summary>Btree blocks copied on write.</summary>
    BtreeDirty,

    /// <summary>Btree insert-or-update operations.</summary>
    BtreeForce,

    /// <summary>Btree blocks that took items from a sibling.</summary>
    BtreeJoin,

    /// <summary>Btree insert-or-update operations that inserted a new item.</summary>
    BtreeInsert,

    /// <summary>Searches for a key in the hash of a leaf.</summary>
    BtreeLeafItemHashSearch,

    /// <summary>Always 0: lookups read whole leaves.</summary>
    BtreeLookup,

    /// <summary>Merges of log trees into a key range of fs_root.</summary>
    BtreeMerge,

    /// <summary>Merges that stopped early because the allocator was low.</summary>
    BtreeMergeAllocLow,

    /// <summary>Items that merges removed.</summary>
    BtreeMergeDelete,

    /// <summary>Deltas of totals that merges combined.</summary>
    BtreeMergeDeltaCombined,

    /// <summary>Totals that summed to zero in a merge.</summary>
    BtreeMergeDeltaNull,

    /// <summary>Merges that stopped early at the dirty block limit.</summary>
    BtreeMergeDirtyLimit,

    /// <summary>Versions of items that merges dropped for a newer one.</summary>
    BtreeMergeDropOld,

    /// <summary>Items that merges added.</summary>
    BtreeMergeInsert,

    /// <summary>Items that merges replaced.</summary>
    BtreeMergeUpdate,

    /// <summary>Root-to-leaf walks during merges.</summary>
    BtreeMergeWalk,

    /// <summary>Searches for the first item at or after a key, excluding iteration within a leaf.</summary>
    BtreeNext,

    /// <summary>Always 0: nothing walks backwards.</summary>
    BtreePrev,

    /// <summary>Btree block splits.</summary>
    BtreeSplit,

    /// <summary>Btree blocks that did not match their reference.</summary>
    BtreeStaleRead,

    /// <summary>Btree insert-or-update operations that updated an existing item.</summary>
    BtreeUpdate,

    /// <summary>Root-to-leaf btree walks.</summary>
    BtreeWalk,

    /// <summary>Btree walks that restarted after waiting for a block.</summary>
    BtreeWalkRestart,

    /// <summary>Farewells that the leader did not accept.</summary>
    ClientFarewellError,

    /// <summary>Btree blocks with the wrong level.</summary>
    CorruptBtreeBlockLevel,

    /// <summary>Parents without a child for a key.</summary>
    CorruptBtreeNoChildRef,

    /// <summary>Back references with an invalid name length.</summary>
    CorruptDirentBackrefNameLen,

    /// <summary>Directory entries with an invalid name length, found by lookup.</summary>
    CorruptDirentNameLen,

    /// <summary>Directory entries with an invalid name length, found by readdir.</summary>
    CorruptDirentReaddirNameLen,

    /// <summary>Inode block counts that would have become negative and were set to 0.</summary>
    CorruptInodeBlockCounts,

    /// <summary>Symlinks with an invalid size.</summary>
    CorruptSymlinkInodeSize,

    /// <summary>Symlinks that lack a part of their target.</summary>
    CorruptSymlinkMissingItem,

    /// <summary>Symlinks whose target does not end with NUL.</summary>
    CorruptSymlinkNotNullTerm,

    /// <summary>Always 0: callers wait for free extents instead of retrying.</summary>
    DataFallocateEnobufsRetry,

    /// <summary>Always 0: callers wait for free extents instead of retrying.</summary>
    DataWriteBeginEnobufsRetry,

    /// <summary>Always 0: names are looked up again under locks.</summary>
    DentryRevalidateError,

    /// <summary>Always 0: names are looked up again under locks.</summary>
    DentryRevalidateInvalid,

    /// <summary>Always 0: names are looked up again under locks.</summary>
    DentryRevalidateRcu,

    /// <summary>Always 0: names are looked up again under locks.</summary>
    DentryRevalidateRoot,

    /// <summary>Always 0: names are looked up again under locks.</summary>
    DentryRevalidateValid,

    /// <summary>Inode-to-path lookups aborted because directories kept being renamed.</summary>
    DirBackrefExcessiveRetries,

    /// <summary>Extents inserted into free extent trees.</summary>
    ExtOpInsert,

    /// <summary>Searches in free extent trees.</summary>
    ExtOpNext,

    /// <summary>Extents removed from free extent trees.</summary>
    ExtOpRemove,

    /// <summary>Log trees that a bloom filter ruled out.</summary>
    ForestBloomFail,

    /// <summary>Log trees that a bloom filter did not rule out.</summary>
    ForestBloomPass,

    /// <summary>Bloom blocks that did not match their reference.</summary>
    ForestBloomStale,

    /// <summary>Forest reads that fetched the items around a key.</summary>
    ForestReadItems,

    /// <summary>Searches for the next key in any tree, used to avoid locking empty ranges.</summary>
    ForestRootsNextHint,

    /// <summary>Lock ranges added to a bloom filter.</summary>
    ForestSetBloomBits,

    /// <summary>Inodes deleted by this mount.</summary>
    InodeDeleted,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    ItemCacheCountObjects,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    ItemCacheScanObjects,

    /// <summary>Dirty items that became clean.</summary>
    ItemClearDirty,

    /// <summary>Items created in the cache.</summary>
    ItemCreate,

    /// <summary>Items deleted in the cache.</summary>
    ItemDelete,

    /// <summary>Deltas applied to totals.</summary>
    ItemDelta,

    /// <summary>Deltas of totals written by commits.</summary>
    ItemDeltaWritten,

    /// <summary>Changes of items, whether dirty before or not.</summary>
    ItemDirty,

    /// <summary>Item ranges invalidated because another mount requested the lock.</summary>
    ItemInvalidate,

    /// <summary>Item cache pages emptied by invalidation.</summary>
    ItemInvalidatePage,

    /// <summary>Exact lookups of items.</summary>
    ItemLookup,

    /// <summary>Clean items that became dirty.</summary>
    ItemMarkDirty,

    /// <summary>Searches for the first item at or after a key.</summary>
    ItemNext,

    /// <summary>Always 0: pages are not kept in an LRU list.</summary>
    ItemPageAccessed,

    /// <summary>Pages of items allocated.</summary>
    ItemPageAlloc,

    /// <summary>Pages whose last dirty item became clean.</summary>
    ItemPageClearDirty,

    /// <summary>Always 0: pages compact themselves when they grow.</summary>
    ItemPageCompact,

    /// <summary>Pages of items emptied, for whatever reason.</summary>
    ItemPageFree,

    /// <summary>Always 0: pages are not kept in an LRU list.</summary>
    ItemPageLruAdd,

    /// <summary>Always 0: pages are not kept in an LRU list.</summary>
    ItemPageLruRemove,

    /// <summary>Pages that got their first dirty item.</summary>
    ItemPageMarkDirty,

    /// <summary>Searches of the page index. Consecutive accesses to one page need none.</summary>
    ItemPageRbtreeWalk,

    /// <summary>Pages of items split in two.</summary>
    ItemPageSplit,

    /// <summary>Always 0: there are no per-CPU pages.</summary>
    ItemPcpuAddReplaced,

    /// <summary>Always 0: there are no per-CPU pages.</summary>
    ItemPcpuPageHit,

    /// <summary>Always 0: there are no per-CPU pages.</summary>
    ItemPcpuPageMiss,

    /// <summary>Always 0: there are no per-CPU pages.</summary>
    ItemPcpuPageMissKeys,

    /// <summary>Item reads retried because a commit finished during the read.</summary>
    ItemReadPagesBarrier,

    /// <summary>Reads of items repeated with newer roots.</summary>
    ItemReadPagesRetry,

    /// <summary>Always 0: items are read directly into their pages.</summary>
    ItemReadPagesSplit,

    /// <summary>Pages of items dropped because the cache was full.</summary>
    ItemShrinkPage,

    /// <summary>Pages that eviction skipped because they had dirty items.</summary>
    ItemShrinkPageDirty,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    ItemShrinkPageTrylock,

    /// <summary>Items replaced in the cache.</summary>
    ItemUpdate,

    /// <summary>Items written by commits.</summary>
    ItemWriteDirty,

    /// <summary>Cluster lock records created.</summary>
    LockAlloc,

    /// <summary>Cluster lock records freed.</summary>
    LockFree,

    /// <summary>Requests to acquire or release a lock.</summary>
    LockGrantRequest,

    /// <summary>The leader's responses to requests to acquire or release a lock.</summary>
    LockGrantResponse,

    /// <summary>Always 0: items are all that a lock covers.</summary>
    LockInvalidateCoverage,

    /// <summary>Always 0: items are all that a lock covers.</summary>
    LockInvalidateInode,

    /// <summary>Requests from the leader to release or downgrade a lock.</summary>
    LockInvalidateRequest,

    /// <summary>Responses to the leader's invalidation requests.</summary>
    LockInvalidateResponse,

    /// <summary>Commits caused by another mount's lock request.</summary>
    LockInvalidateSync,

    /// <summary>Lock invalidations (releases or downgrades) performed.</summary>
    LockInvalidateWork,

    /// <summary>Uses of a lock that outlast one attempt of an operation.</summary>
    LockLock,

    /// <summary>Lock waits that failed.</summary>
    LockLockError,

    /// <summary>Always 0: there are no nonblocking lock requests.</summary>
    LockNonblockEagain,

    /// <summary>Lock recovery requests from a new leader.</summary>
    LockRecoverRequest,

    /// <summary>Idle locks released because there were too many.</summary>
    LockShrinkAttempted,

    /// <summary>Always 0: such a request waits until it can be sent.</summary>
    LockShrinkRequestFailed,

    /// <summary>Releases of the uses counted by lock_lock.</summary>
    LockUnlock,

    /// <summary>Waits for a lock.</summary>
    LockWait,

    /// <summary>Log merges completed by the leader of this node.</summary>
    LogMergeComplete,

    /// <summary>Requests for merge work when no log tree was left to merge.</summary>
    LogMergeNoFinalized,

    /// <summary>Log merges started.</summary>
    LogMergeStart,

    /// <summary>Log merges not started because a mount did not commit in time.</summary>
    LogMergeWaitTimeout,

    /// <summary>Responses dropped because no request was waiting for them.</summary>
    NetDroppedResponse,

    /// <summary>Bytes of messages sent.</summary>
    NetSendBytes,

    /// <summary>Leaders that could not be reached.</summary>
    NetSendError,

    /// <summary>Messages sent.</summary>
    NetSendMessages,

    /// <summary>Bytes of messages received.</summary>
    NetRecvBytes,

    /// <summary>Messages received a second time.</summary>
    NetRecvDroppedDuplicate,

    /// <summary>Connections from unknown peers, or closed because of invalid input.</summary>
    NetRecvError,

    /// <summary>Messages that break the protocol.</summary>
    NetRecvInvalidMessage,

    /// <summary>Messages received.</summary>
    NetRecvMessages,

    /// <summary>Requests with an unknown command.</summary>
    NetUnknownRequest,

    /// <summary>Scans for orphaned inodes.</summary>
    OrphanScan,

    /// <summary>Deletions started by orphan scans.</summary>
    OrphanScanAttempts,

    /// <summary>Orphans skipped because they are in use on this mount.</summary>
    OrphanScanCached,

    /// <summary>Orphan scans that found nothing.</summary>
    OrphanScanEmpty,

    /// <summary>Orphan scans that failed.</summary>
    OrphanScanError,

    /// <summary>Inodes without links found.</summary>
    OrphanScanItem,

    /// <summary>Orphans skipped because they are in use on another mount.</summary>
    OrphanScanOmapSet,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    QuotaInfoCountObjects,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    QuotaInfoScanObjects,

    /// <summary>Elections not started because the server of an earlier term was still stopping.</summary>
    QuorumCandidateServerStopping,

    /// <summary>Elections won.</summary>
    QuorumElected,

    /// <summary>Always 0: belongs to the network between members.</summary>
    QuorumFenceError,

    /// <summary>Earlier leaders confirmed dead before this node became the leader.</summary>
    QuorumFenceLeader,

    /// <summary>Invalid quorum blocks read.</summary>
    QuorumReadInvalidBlock,

    /// <summary>Always 0: belongs to the network between members.</summary>
    QuorumRecvError,

    /// <summary>Heartbeats received.</summary>
    QuorumRecvHeartbeat,

    /// <summary>Messages from other members that were not valid.</summary>
    QuorumRecvInvalid,

    /// <summary>Resignations received.</summary>
    QuorumRecvResignation,

    /// <summary>Votes received.</summary>
    QuorumRecvVote,

    /// <summary>Heartbeats sent, one for each other member.</summary>
    QuorumSendHeartbeat,

    /// <summary>Heartbeats that could not be delivered in time.</summary>
    QuorumSendHeartbeatDropped,

    /// <summary>Resignations sent, one for each other member.</summary>
    QuorumSendResignation,

    /// <summary>Requests for votes sent, one for each other member.</summary>
    QuorumSendRequest,

    /// <summary>Votes sent.</summary>
    QuorumSendVote,

    /// <summary>Shutdown requests for this node's leader.</summary>
    QuorumServerShutdown,

    /// <summary>Times this member became a follower of a later term.</summary>
    QuorumTermFollower,

    /// <summary>Open log trees of former mounts that were reclaimed because they blocked a merge.</summary>
    ReclaimedOpenLogs,

    /// <summary>Requests admitted to modify the leader's trees.</summary>
    ServerCommitHold,

    /// <summary>Admitted requests that then waited for a commit.</summary>
    ServerCommitQueue,

    /// <summary>Commits of the leader.</summary>
    ServerCommitWorker,

    /// <summary>Entries added for xattrs tagged srch.</summary>
    SrchAddEntry,

    /// <summary>Blocks written by compactions.</summary>
    SrchCompactDirtyBlock,

    /// <summary>Entries that compactions read.</summary>
    SrchCompactEntry,

    /// <summary>Compactions that failed.</summary>
    SrchCompactError,

    /// <summary>Results of compactions written.</summary>
    SrchCompactFlush,

    /// <summary>Always 0: entries are sorted in a single buffer.</summary>
    SrchCompactLogPage,

    /// <summary>Entries that compactions dropped because they canceled out.</summary>
    SrchCompactRemovedEntry,

    /// <summary>Srch log files rotated from a log tree into the srch root.</summary>
    SrchRotateLog,

    /// <summary>Unsorted srch files searched.</summary>
    SrchSearchLog,

    /// <summary>Blocks of unsorted srch files searched.</summary>
    SrchSearchLogBlock,

    /// <summary>Searches that continued because all entries found had canceled out.</summary>
    SrchSearchRetryEmpty,

    /// <summary>Sorted srch files searched.</summary>
    SrchSearchSorted,

    /// <summary>Blocks of sorted srch files searched.</summary>
    SrchSearchSortedBlock,

    /// <summary>Searches for inodes by the name of an xattr.</summary>
    SrchSearchXattrs,

    /// <summary>Srch blocks that did not match their reference.</summary>
    SrchReadStale,

    /// <summary>Requests for free and total counts.</summary>
    Statfs,

    /// <summary>Totals returned to callers that list them.</summary>
    TotlReadCopied,

    /// <summary>Totals read, also for quota rules.</summary>
    TotlReadItem,

    /// <summary>Commits requested because free data extents had run out.</summary>
    TransCommitDataAllocLow,

    /// <summary>Changes deferred until after a commit because of the dirty metadata limit.</summary>
    TransCommitDirtyMetaFull,

    /// <summary>Commits requested by fsync.</summary>
    TransCommitFsync,

    /// <summary>Changes deferred until after a commit because the transaction had too few metadata blocks.</summary>
    TransCommitMetaAllocLow,

    /// <summary>Commits requested by a sync of the whole filesystem.</summary>
    TransCommitSyncFs,

    /// <summary>Commits triggered by the commit interval.</summary>
    TransCommitTimer,

    /// <summary>Commits completed.</summary>
    TransCommitWritten,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    WkicCountObjects,

    /// <summary>Always 0: belongs to the memory shrinkers of the Linux kernel.</summary>
    WkicScanObjects,
}
