minutes: 7
lights: [redis-primaries]
title: { en: Commands that block everybody, ar: أوامر تعطّل الجميع }
text:
  en: |
    A Redis node executes one command at a time. While a long command runs, every other client of that node waits, and more CPU cores do not help.

    ::picture queue

    The **slow log** records each command whose execution took longer than `slowlog-log-slower-than`, which is 10 ms by default. The example runs a script that keeps the node busy for 100 ms, sends a `PING` right behind it, and reads the log.

    ::example blocked-ping

    The `PING` had to wait until the script was done, yet only the script is in the slow log. The log counts execution and not waiting, so it lists the culprit and none of the victims.

    The most common culprit is `KEYS`, which examines every key in one go, whatever the pattern. `SCAN` does the same work in small steps, between which other clients get their turn. Each step returns a **cursor** for the next one, and some keys or none. You start with the cursor 0, and are finished when 0 comes back. `COUNT` only suggests the size of a step. Both commands see just the node that you ask, so in a cluster you scan every primary.

    ::example scan-step

    The list is empty, but the cursor is not 0, so the scan must go on. Large keys block too: reading or deleting a set with millions of members is a single command. Read it in parts with `SSCAN`, and delete it with `UNLINK`, which frees the memory in the background.
  ar: |
    تنفّذ عقدة Redis أمرًا واحدًا في كل مرة. فما دام أمر طويل يعمل انتظر كل عملاء تلك العقدة، ولا تنفع زيادة أنوية المعالج.

    ::picture queue

    يسجّل **سجل الأوامر البطيئة** (slow log) كل أمر تجاوز تنفيذه `slowlog-log-slower-than`، وقيمته الافتراضية 10 ms. يشغّل المثال سكربتًا يشغل العقدة مدة 100 ms، ويرسل `PING` خلفه مباشرة، ثم يقرأ السجل.

    ::example blocked-ping

    اضطر `PING` إلى انتظار انتهاء السكربت، ومع ذلك لم يدخل السجلَّ إلا السكربت. فالسجل يحسب التنفيذ لا الانتظار، ولذلك يذكر المتسبب ولا يذكر المتضررين.

    وأشهر المتسببين `KEYS`، فهو يمر على كل المفاتيح دفعة واحدة أيًا كان النمط. ويؤدي `SCAN` العمل نفسه بخطوات صغيرة يأخذ بينها بقية العملاء دورهم. تعيد كل خطوة **مؤشرًا** (cursor) للخطوة التالية، ومعه بعض المفاتيح أو لا شيء. تبدأ بالمؤشر صفر، وتنتهي حين يعود الصفر. وليس `COUNT` إلا اقتراحًا لحجم الخطوة. وكلا الأمرين لا يرى إلا العقدة التي تسألها، ففي الـ cluster مرّ على كل عقد primary.

    ::example scan-step

    القائمة فارغة، لكن المؤشر ليس صفرًا، فيجب أن يستمر المسح. والمفاتيح الكبيرة تعطّل العقدة أيضًا، فقراءة set فيها ملايين العناصر أو حذفها أمر واحد. اقرأها على أجزاء بالأمر `SSCAN`، واحذفها بالأمر `UNLINK` الذي يفرغ ذاكرتها في الخلفية.
mistake:
  en: Ending a scan at the first empty step. The script then reports that no keys match, although it has seen only a few of them.
  ar: إنهاء المسح عند أول خطوة فارغة. فيبلّغ السكربت أن لا مفاتيح مطابقة، وهو لم يرَ إلا قليلًا منها.
slides:
  - picture: queue
    say:
      en: A node runs one command at a time. While a long one runs, every other client waits, and more cores do not help.
      ar: تنفّذ العقدة أمرًا واحدًا في كل مرة. وأثناء الأمر الطويل ينتظر كل العملاء، ولا تنفع زيادة الأنوية.
  - example: blocked-ping
    title: { en: The slow log names the culprit, ar: سجل الأوامر البطيئة يكشف السبب }
    say:
      en: It counts execution, and not waiting. So the script is in it, and the delayed `PING` is not.
      ar: يحسب السجل زمن التنفيذ لا الانتظار. فيظهر فيه السكربت، ولا يظهر أمر `PING` المتأخر.
  - example: scan-step
    title: { en: SCAN instead of KEYS, ar: استخدم SCAN بدل KEYS }
    say:
      en: '`SCAN` works in small steps. A step may return no keys: go on until the **cursor** is 0 again.'
      ar: يعمل `SCAN` بخطوات صغيرة. وقد لا تعيد الخطوة أي مفتاح، فتابع حتى يعود **المؤشر** إلى 0.
notes:
  en: After the first example, open the Slow commands tab of the Redis screen and find the script there. Ask what stalls that recur exactly once a minute suggest. A scheduled job, and the entry names its client.
  ar: بعد المثال الأول افتح تبويب «الأوامر البطيئة» في شاشة Redis وابحث فيه عن السكربت. اسأل علامَ يدل توقف يتكرر كل دقيقة بالضبط. على مهمة دورية، والسجل يذكر عميلها.
pictures:
  queue:
    caption:
      en: Fast commands wait behind one slow command.
      ar: تنتظر الأوامر السريعة خلف أمر واحد بطيء.
    bars:
      - { label: { en: Client A, ar: العميل A }, parts: [{ size: 16, say: KEYS, tone: bad }, { size: 4 }] }
      - label: { en: Client B, ar: العميل B }
        parts: [{ size: 2 }, { size: 14, say: { en: waits, ar: ينتظر }, tone: warn }, { size: 2, say: GET, tone: good }]
      - label: { en: Client C, ar: العميل C }
        parts: [{ size: 6 }, { size: 12, say: { en: waits, ar: ينتظر }, tone: warn }, { size: 2, say: GET, tone: good }]
examples:
  blocked-ping:
    js: |
      const [node] = redis.nodes('master');
      await node.ping();

      const busyFor100Ms = `
        local function now() local t = redis.call('TIME') return t[1] + t[2] / 1e6 end
        local stop = now() + 0.1
        while now() < stop do end`;
      const began = performance.now();
      const script = node.eval(busyFor100Ms, 0);
      await node.ping();
      console.log('PING waited', Math.round(performance.now() - began), 'ms');
      await script;

      const [[, , microseconds, command]] = await node.slowlog('GET', 1);
      console.log('slow log:', Math.round(microseconds / 1000), 'ms', command[0]);
    patience: 5
    expect: ['^PING waited \d\d+ ms', '^slow log: \d\d+ ms .*eval']
  scan-step:
    redis: |
      SCAN 0 MATCH lesson:rare:* COUNT 100
    expect: ['1\) "[1-9]\d*"\n2\) \(empty array\)']
