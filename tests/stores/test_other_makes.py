"""A broker on S3 servers that differ from Amazon's, each in one way that some real store does."""
import base64
import calendar
import email.utils
import hashlib
import time
import unittest
import urllib.request

from bent_store import SECONDS_MAX, BentStoreCase
from harness.memory_s3 import MemoryS3, refusal
from harness.stores import S3Store
from harness.wait import until


class ErrorInsideSuccess(MemoryS3):
    """The first write of the record fails behind a status of 200."""
    failed = False

    def answer(self, request):
        if b"kept" in request.body and not self.failed:
            self.failed = True
            return refusal(200, "InternalError")
        return super().answer(request)


class OneWriteOfANameASecond(MemoryS3):
    def __init__(self):
        self.free_at = {}
        super().__init__()

    def answer(self, request):
        if request.method == "PUT":
            if time.monotonic() < self.free_at.get(request.key, 0):
                return refusal(429, "TooManyRequests", "too many requests for the same object")
            self.free_at[request.key] = time.monotonic() + 1
        return super().answer(request)


class NotModified(MemoryS3):
    def answer(self, request):
        if "if-none-match" in request.fields and request.key in self.objects:
            return 304, b"", {}
        return super().answer(request)


class IgnoresConditions(MemoryS3):
    def answer(self, request):
        del request.fields["if-none-match"]
        return super().answer(request)


class KnowsOnlyMd5(MemoryS3):
    def answer(self, request):
        if "x-amz-checksum-crc32c" in request.fields:
            return refusal(501, "NotImplemented")
        md5 = base64.b64encode(hashlib.md5(request.body).digest()).decode()
        if request.method == "DELETE" or ("delete" in request.query and request.fields["content-md5"] != md5):
            return refusal(400, "MissingContentMD5")
        return super().answer(request)


class NoBulkDelete(MemoryS3):
    def answer(self, request):
        return refusal(501, "NotImplemented") if "delete" in request.query else super().answer(request)


class Versioned(MemoryS3):
    def answer(self, request):
        status, body, fields = super().answer(request)
        return status, body, {**fields, "x-amz-version-id": "v1"}


class OwnClock(MemoryS3):
    ahead = 0

    def answer(self, request):
        now = time.time() + self.ahead
        if abs(calendar.timegm(time.strptime(request.fields["x-amz-date"], "%Y%m%dT%H%M%SZ")) - now) > 900:
            return *refusal(403, "RequestTimeTooSkewed")[:2], {"Date": email.utils.formatdate(now, usegmt=True)}
        return super().answer(request)


class OldUploads(MemoryS3):
    uploads = ()

    def answer(self, request):
        if "uploadId" in request.query:
            self.uploads.remove(request.key)
            return 204, b"", {}
        if "uploads" not in request.query:
            return super().answer(request)
        rows = "".join(f"<Upload><Key>{key}</Key><UploadId>1</UploadId><Initiated>2020-01-01T00:00:00Z</Initiated></Upload>"
                       for key in self.uploads)
        return 200, f"<ListMultipartUploadsResult>{rows}</ListMultipartUploadsResult>".encode(), {}


class OtherMakes(BentStoreCase):
    def assert_probe_cleaned_up(self, server):
        with server.lock:
            self.assertEqual([key for key in server.objects if key.startswith("probe/")], ["probe/passed"])

    def test_an_error_behind_status_200_acknowledges_nothing(self):
        server = ErrorInsideSuccess()
        self.assert_keeps_a_record(self.broker_on(server))
        self.assertTrue(server.failed)

    def test_brokers_share_a_store_that_limits_each_name_and_do_not_slow_down(self):
        first = self.broker_on(OneWriteOfANameASecond())
        second = self.fleet.broker(first.store)
        for broker in (first, second):
            self.weir(broker, "produce", "t", text="kept\n")
        self.assertEqual(self.weir(first, "consume", "t"), "kept\n" * 2)
        for broker in (first, second):
            with urllib.request.urlopen(f"{broker.admin}/metrics", timeout=SECONDS_MAX) as page:
                self.assertIn('weir_store_throttles_total{store="data"} 0', page.read().decode())

    def test_304_means_that_the_object_exists(self):
        self.assert_keeps_a_record(self.broker_on(NotModified()))

    def test_a_bucket_that_was_copied_to_another_server_is_probed_again(self):
        good, bad = MemoryS3(), IgnoresConditions()
        self.broker_on(good).stop()
        self.addClassCleanup(bad.stop)
        bad.objects.update(good.objects)
        with self.assertRaisesRegex(AssertionError, "does not honour create-if-absent"):
            self.fleet.broker(S3Store(bad, ""))
        self.fleet.brokers.pop()  # That it ended is no complaint.

    def test_a_store_without_checksums_is_told_the_option(self):
        with self.assertRaisesRegex(AssertionError, "501 NotImplemented.*checksum=none"):
            self.broker_on(KnowsOnlyMd5())
        self.fleet.brokers.clear()  # That it ended is no complaint.

    def test_deletions_carry_their_md5(self):
        server = KnowsOnlyMd5()
        self.broker_on(server, "&checksum=none")
        self.assert_probe_cleaned_up(server)

    def test_without_bulk_deletion_objects_go_one_by_one(self):
        server = NoBulkDelete()
        self.broker_on(server)
        self.assert_probe_cleaned_up(server)

    def test_versions_are_warned_of_once(self):
        self.assertEqual(self.broker_on(Versioned()).log().count("store_keeps_deleted_objects"), 1)

    def test_a_clock_that_drifts_stops_no_commit(self):
        server = OwnClock()
        broker = self.broker_on(server)
        for server.ahead in (1000, 0):
            self.weir(broker, "produce", "t", text="kept\n")
        self.assertIn("store_clock_differs", broker.log())

    def test_old_uploads_of_other_programs_are_left_alone(self):
        server = OldUploads()
        broker = self.broker_on(server)
        self.weir(broker, "produce", "t", text="x" * 800_000 + "\n")
        broker.stop()
        segment = next(key for key in server.objects if key.startswith("data/"))
        foreign = ["backup.tar", "data/00/table.parquet", "snapshot/1", f"other/{segment}", f"{segment}.copy"]
        server.uploads = [*foreign, segment, f"snapshot/{segment.rpartition('/')[2]}"]
        broker.start()
        until(lambda: "stale_uploads_ended" in broker.log(), SECONDS_MAX, "the sweep")
        self.assertEqual(server.uploads, foreign)

    def test_the_endpoint_may_stand_in_aws_endpoint_of_a_dotenv_file(self):
        server = MemoryS3()
        self.addClassCleanup(server.stop)
        store = S3Store(server, "")
        # Without a region a broker that overlooks the endpoint ends, instead of asking Amazon.
        store.url = "s3://weir/?proxy=none"
        unset = dict.fromkeys(["AWS_REGION", "AWS_DEFAULT_REGION", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"], "")
        store.environment = {**server.environment, **unset}
        (self.fleet.work / ".env").write_text(f'AWS_ENDPOINT="{server.endpoint}"\nAWS_ALLOW_HTTP="true"\n')
        self.fleet.broker(store)
        self.assertIn("probe/passed", server.objects)


if __name__ == "__main__":
    unittest.main()
