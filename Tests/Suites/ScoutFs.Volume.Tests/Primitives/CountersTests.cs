using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using NUnit.Framework;
using ScoutFs.Volume.Primitives;

namespace ScoutFs.Volume.Tests.Primitives;

internal sealed class CountersTests
{
    // The counter names of Linux scoutfs, which scripts read. a_{b,c} stands for a_b and a_c.
    private const string Specified =
        "alloc_{alloc_data,alloc_meta,free_data,free_meta,freed_fill,list_avail_lo,list_freed_hi,move,"
        + "moved_extent,stale_list_block} block_cache_{access_update,alloc_failure,alloc_page_order,alloc_virt,"
        + "end_io_error,isolate_removed,isolate_rotate,isolate_skip,forget,free,free_work,remove_stale,"
        + "count_objects,scan_objects} btree_{compact_values,compact_values_enomem,delete,dirty,force,join,"
        + "insert,leaf_item_hash_search,lookup,merge,merge_alloc_low,merge_delete,merge_delta_combined,"
        + "merge_delta_null,merge_dirty_limit,merge_drop_old,merge_insert,merge_update,merge_walk,next,prev,"
        + "split,stale_read,update,walk,walk_restart} client_farewell_error corrupt_{btree_block_level,"
        + "btree_no_child_ref,dirent_backref_name_len,dirent_name_len,dirent_readdir_name_len,inode_block_counts,"
        + "symlink_inode_size,symlink_missing_item,symlink_not_null_term} data_{fallocate_enobufs_retry,"
        + "write_begin_enobufs_retry} dentry_revalidate_{error,invalid,rcu,root,valid} "
        + "dir_backref_excessive_retries ext_op_{insert,next,remove} forest_{bloom_fail,bloom_pass,bloom_stale,"
        + "read_items,roots_next_hint,set_bloom_bits} inode_deleted item_{cache_count_objects,cache_scan_objects,"
        + "clear_dirty,create,delete,delta,delta_written,dirty,invalidate,invalidate_page,lookup,mark_dirty,next,"
        + "page_accessed,page_alloc,page_clear_dirty,page_compact,page_free,page_lru_add,page_lru_remove,"
        + "page_mark_dirty,page_rbtree_walk,page_split,pcpu_add_replaced,pcpu_page_hit,pcpu_page_miss,"
        + "pcpu_page_miss_keys,read_pages_barrier,read_pages_retry,read_pages_split,shrink_page,"
        + "shrink_page_dirty,shrink_page_trylock,update,write_dirty} lock_{alloc,free,grant_request,"
        + "grant_response,invalidate_coverage,invalidate_inode,invalidate_request,invalidate_response,"
        + "invalidate_sync,invalidate_work,lock,lock_error,nonblock_eagain,recover_request,shrink_attempted,"
        + "shrink_request_failed,unlock,wait} log_merge_{complete,no_finalized,start,wait_timeout} "
        + "net_{dropped_response,send_bytes,send_error,send_messages,recv_bytes,recv_dropped_duplicate,"
        + "recv_error,recv_invalid_message,recv_messages,unknown_request} orphan_{scan,scan_attempts,scan_cached,"
        + "scan_empty,scan_error,scan_item,scan_omap_set} quota_{info_count_objects,info_scan_objects} "
        + "quorum_{candidate_server_stopping,elected,fence_error,fence_leader,read_invalid_block,recv_error,"
        + "recv_heartbeat,recv_invalid,recv_resignation,recv_vote,send_heartbeat,send_heartbeat_dropped,"
        + "send_resignation,send_request,send_vote,server_shutdown,term_follower} reclaimed_open_logs "
        + "server_{commit_hold,commit_queue,commit_worker} srch_{add_entry,compact_dirty_block,compact_entry,"
        + "compact_error,compact_flush,compact_log_page,compact_removed_entry,rotate_log,search_log,"
        + "search_log_block,search_retry_empty,search_sorted,search_sorted_block,search_xattrs,read_stale} "
        + "statfs totl_{read_copied,read_item} trans_{commit_data_alloc_low,commit_dirty_meta_full,commit_fsync,"
        + "commit_meta_alloc_low,commit_sync_fs,commit_timer,commit_written} wkic_{count_objects,scan_objects}";

    [Test]
    public void Names_OfAllCounters_AreTheReferences()
    {
        var specified = Specified.Split(' ').SelectMany(Expand).ToArray();
        Assert.That(specified, Has.Length.EqualTo(202));
        Assert.That(new Counters().List().Select(static counter => counter.Name), Is.EquivalentTo(specified));
        Assert.That(Counters.NameOf(Counter.TransCommitSyncFs), Is.EqualTo("trans_commit_sync_fs"));
    }

    [Test]
    public async Task Add_FromSeveralThreads_LosesNothing()
    {
        const int Rounds = 200_000;
        var counters = new Counters();
        var gate = new System.Threading.Lock();
        void Count()
        {
            for (int i = 0; i < Rounds; i++)
            {
                counters.Add(Counter.BtreeWalk);
                lock (gate)
                    counters.AddGated(Counter.BtreeWalk, 2);
            }
        }

        await Task.WhenAll(Task.Run(Count), Task.Run(Count), Task.Run(Count));

        Assert.That(counters[Counter.BtreeWalk], Is.EqualTo(9 * Rounds));
        Assert.That(counters.List().Sum(static counter => counter.Value), Is.EqualTo(9 * Rounds));
    }

    [Test]
    [NonParallelizable]
    public void Add_EitherWay_AllocatesNothing()
    {
        var counters = new Counters();
        counters.Add(Counter.Statfs);
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 1000; i++)
        {
            counters.Add(Counter.Statfs);
            counters.AddGated(Counter.Statfs);
        }

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.Zero);
        Assert.That(counters[Counter.Statfs], Is.EqualTo(2001));
    }

    private static IEnumerable<string> Expand(string group)
    {
        int brace = group.IndexOf('{', StringComparison.Ordinal);
        return brace < 0 ? [group] : group[(brace + 1)..^1].Split(',').Select(end => group[..brace] + end);
    }
}
