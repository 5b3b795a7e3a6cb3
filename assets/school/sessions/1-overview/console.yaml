minutes: 6
lights: [nginx, apps, redis-primaries, mongo-primary]
title: { en: See it all in Marsad, ar: المنصة كلها في مرصد }
text:
  en: |
    You have now asked several servers by hand. Marsad asks all of them continuously, and puts the responses together. For an application server it reads a **health check**, an address that says whether the server is able to work.

    ::example health

    Each server reports its status, its name and its version. Choose the connection of the class lab in Marsad to see the same, and much more:

    - **Overview** shows what is wrong now, and each database server with its role. Its tab **Topology** adds the application servers.
    - **Redis** and **MongoDB** show the details of each system, such as keys and members.
    - **Runbooks** change the servers. A runbook is a procedure that first shows you its plan, then checks that it is safe, acts, and verifies the result. Fill in its form, read the plan, and press the button at the foot of the page.
    - Under **School**, the tab **Class lab** stops and starts servers. The tab **Shop** puts load on the shop and has its switches, of which the first is **Caching**.

    ::picture runbook

    Try it now. In **Class lab**, kill `app-2`. Find it in **Topology**, and run the example again: one server is missing. Then run the first example of this lesson, and notice that the shop still responds. Finally, start `app-2` again.

    The exercises work the same way. Marsad judges the state of the servers and not what you typed, so you may use its screens or a terminal. If your terminal does not know `redis-cli`, press **Check this machine** in **Class lab**. It shows the folder of `redis-server`, which also holds `redis-cli`. Marsad does not install `mongosh`, and no exercise needs it.
  ar: |
    سألت حتى الآن عدة خوادم يدويًا. أما مرصد فيسألها كلها باستمرار ويجمع ردودها. ويقرأ من خادم التطبيق **فحص السلامة** (health check)، وهو عنوان يبيّن هل الخادم قادر على العمل.

    ::example health

    يذكر كل خادم حالته واسمه وإصداره. اختر ملف اتصال مختبر الصف في مرصد لترى ذلك وأكثر منه:

    - تعرض **نظرة عامة** المشكلات القائمة وكل خادم قاعدة بيانات ودوره. ويضيف تبويب **البنية** خوادم التطبيق.
    - تعرض شاشتا **Redis** و**MongoDB** تفاصيل كل نظام، كالمفاتيح والأعضاء.
    - تغيّر الـ **runbooks** الخوادم. والـ runbook إجراء يعرض عليك خطته أولًا، ثم يفحص أن التنفيذ آمن، ثم يغيّر، ثم يتأكد من النتيجة. املأ نموذجه، واقرأ الخطة، ثم اضغط الزر في أسفل الصفحة.
    - في **المدرسة** يوقف تبويب **مختبر الصف** الخوادم ويشغّلها. ويولّد تبويب **المتجر** حملًا على المتجر، وفيه خياراته، وأولها **استخدام الـ cache**.

    ::picture runbook

    جرّب ذلك الآن. أنهِ `app-2` من **مختبر الصف**، وابحث عنه في **البنية**، ثم أعد تنفيذ المثال لترى أن خادمًا قد غاب. ثم نفّذ أول مثال في هذا الدرس، ولاحظ أن المتجر ما زال يرد. وأخيرًا شغّل `app-2` من جديد.

    وتعمل التمارين بالطريقة نفسها. يحكم مرصد على حالة الخوادم لا على ما كتبته، فلك أن تستخدم شاشاته أو الطرفية. وإن لم تجد الطرفية الأمر `redis-cli` فاضغط **فحص هذا الجهاز** في **مختبر الصف**، فيظهر مجلد `redis-server`، وفيه `redis-cli` أيضًا. ولا يثبّت مرصد `mongosh`، ولا يحتاج إليه أي تمرين.
mistake:
  en: |
    Working on the wrong connection. Before you change anything, check which connection is selected. During this course it should always be the class lab.
  ar: |
    العمل على ملف الاتصال الخطأ. قبل أن تغيّر أي شيء تحقق من ملف الاتصال المختار، وينبغي أن يكون طوال هذه الدورة مختبر الصف.
slides:
  - lab: platform
    say:
      en: Marsad asks every server continuously. **Overview** shows what is wrong now, and each database server with its role.
      ar: يسأل مرصد كل الخوادم باستمرار. وتعرض شاشة **نظرة عامة** ما تعطّل الآن، وكل خادم بيانات مع دوره.
  - example: health
    title: { en: A health check, ar: فحص السلامة }
    say:
      en: Each application server says whether it can work. Kill `app-2` in **Class lab**, and run this again.
      ar: يخبرك كل خادم تطبيق هل يستطيع العمل. أنهِ `app-2` في **مختبر الصف**، ثم أعد التشغيل.
  - picture: runbook
    title: { en: Runbooks change the servers, ar: الـ runbooks تغيّر الخوادم }
    say:
      en: A **runbook** shows its plan, checks that it is safe, acts, and verifies the result.
      ar: يعرض الـ **runbook** خطته، ويتأكد من سلامتها، ثم ينفّذ ويتحقق من النتيجة.
notes:
  en: |
    Do the experiment on the projector first, then let the class repeat it. Ask why no visitor noticed. nginx passed the requests to the three other servers, and those need nothing that was in the memory of the stopped one. Make sure that everybody has started the server again.
  ar: |
    نفّذ التجربة على شاشة العرض أولًا، ثم دع المتدربين يكررونها. اسأل: لماذا لم يلاحظ أي زائر شيئًا؟ لأن nginx مرّر الطلبات إلى الخوادم الثلاثة الأخرى، وهي لا تحتاج إلى شيء مما كان في ذاكرة الخادم المتوقف. وتأكد من أن الجميع أعادوا تشغيل الخادم.
pictures:
  runbook:
    caption:
      { en: A runbook changes nothing before you have seen its plan., ar: لا يغيّر الـ runbook شيئًا قبل أن ترى خطته. }
    boxes:
      rows:
        - plan: { en: Plan, ar: خطة }
          check: { en: Check, ar: فحص }
          act: { say: { en: Act, ar: تغيير }, tone: warn }
          verify: { say: { en: Verify, ar: تأكد }, tone: good }
      arrows: [{ from: plan, to: check }, { from: check, to: act }, { from: act, to: verify }]
examples:
  health:
    shell: |
      for server in {{app-1}} {{app-2}} {{app-3}} {{app-4}}; do
        echo "$server $(curl -s -m 2 http://$server/health | cut -d , -f 1-3)"
      done
    expect: ['"ok","name":"app-1"', '"ok","name":"app-4"']
