minutes: 10
lights: [redis-primaries, redis-replicas]
title: { en: When a primary stops, ar: حين تتوقف عقدة primary }
text:
  en: |
    A node that is silent may be dead, or only cut off from the node that is asking. If every replica promoted itself on its own suspicion, two primaries could accept writes for the same slots. A failover therefore needs agreement.

    1. The nodes ping each other on the bus. One that is silent for `cluster-node-timeout` is suspected. The default is 15 seconds, and the lab uses 5.
    2. When a **majority of the primaries** suspect it, it is marked as failed. This required number of votes is also called the quorum.
    3. Its replica waits up to a second, and asks the primaries for their votes. Replicas do not vote.
    4. With a majority, it becomes primary and takes over the slots. Its claim has a higher **epoch**, a version number by which all nodes recognise the newer owner.
    5. When the old primary returns, it sees that higher epoch and becomes a replica of the new one.

    ::picture timeline

    The recorded example shuts a primary down, and counts the seconds until its replica has taken over.

    ::example crash

    The old primary now has the flag `fail`, and its slots have a new owner. The time is the timeout plus a few seconds for agreeing and voting. With the default timeout, expect about 17 seconds. Until then, the keys of that shard are unavailable. From step 2 to step 4 the other shards also reply `CLUSTERDOWN`, unless you set `cluster-require-full-coverage no`.

    The majority counts all primaries, including those that are down. If two of three stop together, the one that is left cannot elect anybody, and the cluster stays down although every replica is healthy.

    To try this yourself, open the **Class lab** tab. **Kill** ends a node as a crash would, and **Pause** freezes it as if its machine hung. Watch **Topology**, and start or resume the node only after its replica has taken over: a primary that returns before the timeout keeps its role. Older guides use `DEBUG SLEEP`, which Redis has refused by default since version 7.
  ar: |
    العقدة الصامتة قد تكون متعطلة، وقد تكون منقطعة عن العقدة السائلة وحدها. ولو رقّت كل عقدة replica نفسها لمجرد الاشتباه لقبلت عقدتا primary الكتابة في الـ slots نفسها. لذلك يحتاج الـ failover إلى اتفاق.

    1. تتفقد العقد بعضها بعضًا عبر الـ cluster bus، ويُشتبه في العقدة التي تصمت مدة `cluster-node-timeout`. المدة الافتراضية 15 ثانية، وهي في المختبر 5.
    2. حين تشتبه فيها **أغلبية عقد primary** تُعدّ متعطلة. ويسمّى عدد الأصوات المطلوب أيضًا quorum.
    3. تنتظر عقدة replica التابعة لها ثانية على الأكثر، ثم تطلب أصوات عقد primary. أما عقد replica فلا تصوّت.
    4. إذا نالت الأغلبية صارت primary وأخذت الـ slots. وتحمل ملكيتها **epoch** أعلى، وهو رقم إصدار تعرف به العقد كلها المالك الأحدث.
    5. حين تعود العقدة القديمة ترى هذا الرقم الأعلى، فتصير replica للعقدة الجديدة.

    ::picture timeline

    يوقف المثال المسجّل عقدة primary، ويعدّ الثواني حتى تحل عقدة replica محلها.

    ::example crash

    صارت العقدة القديمة تحمل الصفة `fail`، وصار لما كانت تملكه من slots مالك جديد. والمدة هي المهلة مضافًا إليها ثوانٍ قليلة للاتفاق والتصويت. ومع المهلة الافتراضية توقّع نحو 17 ثانية، لا تتاح خلالها مفاتيح هذا الـ shard. ومن الخطوة 2 إلى الخطوة 4 ترد بقية الـ shards أيضًا بالخطأ `CLUSTERDOWN`، إلا إذا ضبطت `cluster-require-full-coverage no`.

    تُحسب الأغلبية من كل عقد primary، ومنها المتوقفة. فإذا توقفت اثنتان من ثلاث معًا لم تستطع الباقية أن تنتخب أحدًا، وبقي الـ cluster متوقفًا مع أن كل عقد replica سليمة.

    لتجرّب ذلك بنفسك افتح تبويب **مختبر الصف**. يوقف زر **إنهاء** العقدة كأنها انهارت، ويجمّدها زر **تجميد** كأن جهازها توقف عن الاستجابة. راقب **البنية**، ولا تشغّل العقدة أو تستأنفها إلا بعد أن تحل الـ replica محلها، فالـ primary التي تعود قبل انقضاء المهلة تحتفظ بدورها. وتستخدم الشروح القديمة الأمر `DEBUG SLEEP`، وهو مرفوض افتراضيًا منذ الإصدار 7.
mistake:
  en: |
    Lowering the timeout to a second to get faster failovers. A slow command or a brief network delay then looks like a dead node, and each needless failover can lose writes.
  ar: |
    خفض المهلة إلى ثانية واحدة لتسريع الـ failover. يبدو عندئذ الأمر البطيء أو التأخر العابر في الشبكة كأنه تعطل عقدة، وكل failover بلا داعٍ قد يضيّع كتابات.
slides:
  - picture: timeline
    say:
      en: A silent node may be dead, or only cut off. So its replica takes over only when a **majority of the primaries** agrees.
      ar: قد تكون العقدة الصامتة متوقفة أو معزولة فقط. لذلك لا تتولى عقدة replica الدور إلا بموافقة **أغلبية عقد primary**.
  - lab: shards
    title: { en: Watch a failover, ar: شاهد الـ failover }
    say:
      en: 'Kill a primary, and count the seconds until its replica takes over. Then start it again: which role does it get?'
      ar: 'أنهِ عقدة primary، وعُدّ الثواني حتى تتولى عقدة replica دورها. ثم شغّلها من جديد: أي دور تأخذ؟'
  - example: crash
    title: { en: 'How long does it take?', ar: كم يستغرق؟ }
    say:
      en: The timeout, plus a few seconds for agreeing and voting. Until then, the keys of that shard are unavailable.
      ar: مدة المهلة، وثوانٍ قليلة للاتفاق والتصويت. وحتى ذلك الحين لا تتاح مفاتيح ذلك الـ shard.
notes:
  en: |
    Kill a primary in the Class lab tab, and let the room count the seconds until the roles change in the diagram. Before you start it again, ask which role it will have. It returns as a replica, and roles never switch back by themselves. Ask whether a failover takes "5 to 10 seconds". Only with a timeout of about 5 seconds, as here.
  ar: |
    أنهِ عقدة primary من تبويب «مختبر الصف»، ودع الحاضرين يعدّون الثواني حتى تتغير الأدوار في الرسم. وقبل أن تشغّلها من جديد اسأل عن دورها بعد العودة. ستعود replica، فالأدوار لا ترجع من تلقاء نفسها. واسأل: هل يستغرق الـ failover «من 5 إلى 10 ثوانٍ»؟ فقط إذا كانت المهلة نحو 5 ثوانٍ، كما في المختبر.
pictures:
  timeline:
    caption:
      { en: Most of a failover is spent waiting for the timeout., ar: يذهب معظم وقت الـ failover في انتظار المهلة. }
    bars:
      - label: { en: In the lab, ar: في المختبر }
        parts:
          [
            { size: 5, say: { en: '5 s of silence', ar: صمت 5 ثوانٍ }, tone: warn },
            { size: 2, say: { en: vote, ar: تصويت }, tone: bad },
            { size: 15, say: { en: new primary, ar: عقدة primary جديدة }, tone: good },
          ]
      - label: { en: By default, ar: افتراضيًا }
        parts:
          [
            { size: 15, say: { en: '15 s of silence', ar: صمت 15 ثانية }, tone: warn },
            { size: 2, say: { en: vote, ar: تصويت }, tone: bad },
            { size: 5, tone: good },
          ]
examples:
  crash:
    lab: cluster
    button: false
    shell: |
      role() { redis-cli -p {{redis-4.port}} ROLE | head -n 1; }
      echo "redis-4 is a $(role)"

      redis-cli -p {{redis-1.port}} SHUTDOWN NOW
      start=$(date +%s)
      until [ "$(role)" = master ]; do sleep 0.2; done
      echo "redis-4 is a $(role) after $(($(date +%s) - start)) seconds"

      redis-cli -p {{redis-4.port}} CLUSTER NODES | grep master | sort -k 2 |
        awk '{ print $2, $3, $9 }'
    expect: ['is a slave', 'is a master after \d+ seconds', 'master,fail', 'myself,master 0-5460']
